"""A port-forward's pool keeps to its socket, and GitHub is asked through the environment's proxy."""

import socket

import pytest
from urllib3.exceptions import ProtocolError

from tests.support.management import Broker
from tests.support.patience import PATIENCE
from warren.clients.pools import wrap_socket
from warren.deploy.pipeline.github import fetch_subject

TOKENS = {"/token": b'{"value": "header.eyJzdWIiOiAibWUifQ.signature"}'}


@pytest.fixture
def server():
    broker = Broker(TOKENS)
    yield broker
    broker.close()


def test_closed_port_forward_is_not_replaced_by_a_plain_connection(server):
    login = {"Authorization": "Basic YTpi"}
    with socket.create_connection(("127.0.0.1", server.port)) as forwarded:
        pool = wrap_socket(forwarded, "127.0.0.1", server.port, PATIENCE)
        for _ in range(2):
            assert pool.request("GET", "/token", headers=login).status == 200
        forwarded.shutdown(socket.SHUT_RDWR)
        with pytest.raises(ProtocolError):
            pool.request("GET", "/token", headers=login)
    assert len(server.asked) == 2


def test_github_is_asked_through_the_runners_proxy(server, monkeypatch):
    with socket.socket() as unanswering:
        unanswering.bind(("127.0.0.1", 0))
        url = f"http://127.0.0.1:{unanswering.getsockname()[1]}/token"
        monkeypatch.setenv("ACTIONS_ID_TOKEN_REQUEST_URL", url)
        monkeypatch.setenv("http_proxy", f"127.0.0.1:{server.port}")
        monkeypatch.setenv("no_proxy", "")
        monkeypatch.setattr(server, "handle", lambda _, path, *__: (200, TOKENS[path]))
        assert fetch_subject() == "me"
