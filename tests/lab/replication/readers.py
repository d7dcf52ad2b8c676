"""A region of the lab as the tests' client of the stream protocol needs it."""

from __future__ import annotations

import json
import socket
import ssl
from dataclasses import dataclass
from typing import Any

from tests.brokers.broker import to_erlang
from tests.lab.kube import run_in_broker
from tests.lab.messaging import VHOST
from tests.lab.replication.estate import USER, Replicated
from tests.support.patience import PATIENCE


@dataclass(frozen=True)
class StreamRegion:
    stack: Replicated
    name: str

    @property
    def stream_login(self) -> tuple[str, str, str]:
        return VHOST, USER, self.stack.outputs.users[USER]

    def connect_to_streams(self) -> socket.socket:
        where = self.stack.describe_client(self.name, "streams")
        trust = ssl.create_default_context(cadata=self.stack.outputs.ca)
        plain = socket.create_connection((where["host"], where["port"]), PATIENCE)
        return trust.wrap_socket(plain, server_hostname=where["host"])

    def evaluate(self, expressions: str, **variables: Any) -> Any:
        """Returns a number, or None for `null`."""
        bound = "".join(f"{name} = {to_erlang(value)}, " for name, value in variables.items())
        command = ("rabbitmqctl", "-q", "eval", f"{bound}{expressions}.")
        return json.loads(run_in_broker(self.stack, self.name, *command))
