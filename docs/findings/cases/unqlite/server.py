"""Registers in UnQLite, with a transaction for each write."""

import os
import traceback
from threading import Lock

from registers import serve
from unqlite import UnQLite

db = UnQLite("registers.db")
lock = Lock()


def get(key):
    with lock:
        try:
            return db[key].decode()
        except KeyError:
            return None


def put(key, value):
    with lock:
        try:
            with db.transaction():
                db[key] = value
        except Exception:
            traceback.print_exc()
            os._exit(1)


serve(get, put)
