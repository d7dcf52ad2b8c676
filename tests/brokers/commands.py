"""Lets `warren queues` and `warren ui` reach a bare broker: a pipe stands for exec, and HTTP for a tunnel."""

from __future__ import annotations

import os
import subprocess
from types import SimpleNamespace

from tests.brokers.broker import HOST
from warren.clients.rabbitmq import Login, open_management_url
from warren.clients.streams import ExecResult
from warren.maintain.queues import calls


def reach_broker(cluster, monkeypatch):
    """Returns what stands for the cluster's `LiveRegion`. An exception in a reply kills the call."""
    broker = cluster.broker

    def exec_in_pod(_cluster, _namespace, _pod, command, *, stdin, reply, **_):
        pipes = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
        with subprocess.Popen(broker.build_shell_command(command[-1]), bufsize=0, **pipes) as call:
            try:
                call.stdin.write(stdin.encode())
                while output := os.read(call.stdout.fileno(), 65536):
                    if answer := reply(output):
                        call.stdin.write(answer)
                return ExecResult(call.wait(), "", call.stderr.read().decode())
            finally:
                call.kill()

    monkeypatch.setattr(calls, "exec_in_pod", exec_in_pod)
    url, login = f"http://{HOST}:{broker.ports['http']}", Login("guest", "guest", "", "")
    return SimpleNamespace(
        name=cluster.name,
        cluster=None,
        namespace="rabbitmq",
        pods=["rabbitmq-0"],
        management=lambda: open_management_url(url, login),
        fetch_agent_state=lambda: None,
    )
