"""Queues of persist-queue. GET /key returns the same item until PUT /key/done/item; PUT /key/put/item adds one."""

from threading import Lock
from time import sleep

from persistqueue import Queue
from registers import serve

queues, taken, lock = {}, {}, Lock()


def queue(key):
    if key not in queues:
        queues[key] = Queue(key)
    return queues[key]


def take(key):
    with lock:
        if key not in taken and not queue(key).empty():
            taken[key] = queue(key).get()
        item = taken.get(key)
    if item is not None:
        sleep(0.02)  # The work.
    return item


def update(key, action, item):
    with lock:
        if action == "put":
            queue(key).put(item)
        elif taken.get(key) == item:
            del taken[key]
            queue(key).task_done()


serve(take, update)
