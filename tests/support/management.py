"""RabbitMQ's management API of one broker for tests: real HTTP, answers of the test's choice."""

import base64
import json
import threading
from urllib.parse import urlsplit

import urllib3

from tests.support.loopback import BurstServer, JsonHandler
from tests.support.patience import PATIENCE
from warren.clients.rabbitmq import Management


class _Server(BurstServer):
    daemon_threads = True

    def handle_error(self, request: object, client_address: object) -> None:
        """Who asked has gone, as a silent broker's client does."""


class Broker:
    """A broker whose management API answers what the test says.

    Attributes:
        answers: JSON by path; a path that is not in it is not there (404).
        refused: status by user, whatever is asked.
        silent: paths that are taken and never answered.
        asked: every request: method, path, user, body.
    """

    def __init__(self, answers=None):
        self.answers = {} if answers is None else answers
        self.refused: dict[str, int] = {}
        self.silent: set[str] = set()
        self.asked = []
        self._end = threading.Event()
        owner = self

        class Handler(JsonHandler):
            protocol_version = "HTTP/1.1"

            def answer(self, body):
                path, login = urlsplit(self.path).path, self.headers["Authorization"]
                return owner.handle(self.command, path, login, body)

        self._server = _Server(("127.0.0.1", 0), Handler)
        threading.Thread(target=self._server.serve_forever, daemon=True).start()

    def handle(self, method, path, login, body):
        user = base64.b64decode(login.removeprefix("Basic ")).decode().partition(":")[0]
        self.asked.append((method, path, user, body))
        if path in self.silent:
            self._end.wait(PATIENCE)
        if user in self.refused:
            return self.refused[user], b'{"error":"not_authorised"}'
        if path not in self.answers:
            return 404, b'{"error":"Object Not Found"}'
        answer = self.answers[path]
        if isinstance(answer, bytes):
            return 200, answer
        return (200, json.dumps(answer).encode()) if method == "GET" else (204, b"")

    @property
    def port(self) -> int:
        return self._server.server_port

    def management(self, login, seconds=5):
        """The client of it, without the way through Kubernetes and without TLS.

        `seconds` limits only the wait for a silent path, since any other is answered in the end.
        """
        owner = self

        class Pool(urllib3.HTTPConnectionPool):
            def urlopen(self, method, url, **options):
                is_silent = url.partition("?")[0] in owner.silent
                self.timeout = urllib3.Timeout.from_float(seconds if is_silent else PATIENCE)
                return super().urlopen(method, url, **options)

        return Management(Pool("127.0.0.1", self.port, retries=False), login)

    def close(self) -> None:
        self._end.set()
        self._server.shutdown()
        self._server.server_close()
