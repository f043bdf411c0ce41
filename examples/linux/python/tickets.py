"""Hands out numbers. Flask has a thread for each request, so without LOCK two can read the same last number."""

import contextlib
import os
import threading

from flask import Flask

app = Flask(__name__)
last = {}
lock = threading.Lock() if os.environ.get("LOCK") else contextlib.nullcontext()
log = open("tickets.log", "a")


@app.post("/<key>")
def generate(key):
    with lock:
        number = last.get(key, 0) + 1
        print(key, number, file=log, flush=True)
        last[key] = number
    return str(number)


app.run(host="0.0.0.0", port=8080)
