"""Offers a store over HTTP: GET /key calls get(key), and PUT /key/value calls put(key, value)."""

import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def serve(get, put):
    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        wbufsize = -1

        def respond(self, action):
            try:
                status, body = 200, action(*self.path[1:].split("/")) or ""
            except Exception as error:
                status, body = 500, repr(error)
            self.send_response_only(status)
            self.send_header("Content-Length", len(body.encode()))
            self.end_headers()
            self.wfile.write(body.encode())

        def do_GET(self):
            self.respond(get)

        def do_PUT(self):
            self.respond(put)

    host, port = os.environ.get("ADDRESS", "0.0.0.0:8080").split(":")
    ThreadingHTTPServer((host, int(port)), Handler).serve_forever()
