"""HTTP servers of a test's own."""

import json
import socket
import threading
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class BurstServer(ThreadingHTTPServer):
    """Takes as many connections at once as a real server does."""

    # With the default of 5, Linux resets some of the connections that an engine's threads open together.
    request_queue_size = socket.SOMAXCONN

    def serve_forever(self, poll_interval=0.02):
        """`shutdown` waits for the next poll, by default for half a second."""
        super().serve_forever(poll_interval)


class JsonHandler(BaseHTTPRequestHandler):
    """Has `answer` say a status and bytes to each request's JSON."""

    def log_message(self, *_):
        return

    def _answer(self):
        length = int(self.headers.get("Content-Length") or 0)
        status, content = self.answer(json.loads(self.rfile.read(length)) if length else None)
        self.send_response(status)
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    do_GET = do_PUT = do_POST = do_PATCH = do_DELETE = _answer  # noqa: N815


@contextmanager
def serving_on_loopback(handler):
    """A server on loopback that says nothing on the terminal, by its URL."""
    quiet = type("Quiet", (handler,), {"log_message": lambda *_: None})
    server = BurstServer(("127.0.0.1", 0), quiet)
    thread = threading.Thread(target=server.serve_forever, daemon=True)
    thread.start()
    try:
        yield f"http://127.0.0.1:{server.server_port}"
    finally:
        server.shutdown()
        server.server_close()
        thread.join()
