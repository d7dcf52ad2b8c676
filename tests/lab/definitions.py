"""Definitions that a broker is asked to take, of scratch vhosts and users, and what it made of them."""

from __future__ import annotations

import base64
import contextlib
import json
import re
from collections.abc import Generator, Sequence
from typing import Any

from tests.lab.kube import region_cluster
from tests.lab.messaging import Estate
from tests.support.random_settings import PREFIX
from warren.clients.streams import ExecResult, exec_in_pod
from warren.components.settings import Settings
from warren.components.topology import LinkDefinitions, build_definitions

HASH = base64.b64encode(b"s" * 68).decode()
"""A password hash as by SHA-512."""

IMPORT = 'rabbitmqctl import_definitions --format json "$f"'
REMOVE = f"""
[rabbit_vhost:delete(V, <<"tests">>) || V <- rabbit_vhost:list_names(),
    binary:longest_common_prefix([V, <<"{PREFIX}-">>]) =:= {len(PREFIX) + 1}],
[rabbit_auth_backend_internal:delete_user(U, <<"tests">>) || I <- rabbit_auth_backend_internal:list_users(),
    U <- [proplists:get_value(user, I)],
    binary:longest_common_prefix([U, <<"{PREFIX}-">>]) =:= {len(PREFIX) + 1}].
"""
QUEUES = f"""
[io:format("~ts ~ts ~ts~n", [base64:encode(V), base64:encode(N),
                             rabbit_queue_type:short_alias_of(amqqueue:get_type(Q))])
    || Q <- rabbit_amqqueue:list(), {{resource, V, queue, N}} <- [amqqueue:get_name(Q)],
    binary:longest_common_prefix([V, <<"{PREFIX}-">>]) =:= {len(PREFIX) + 1}], ok.
"""


class Broker:
    """A region's first broker."""

    def __init__(self, estate: Estate, region: str) -> None:
        self._estate, self._region = estate, region

    def take(self, document: dict[str, list[Any]]) -> ExecResult:
        """Has it import definitions."""
        return self._run(json.dumps(document), IMPORT)

    def exported(self) -> dict[str, Any]:
        """Its definitions."""
        done = self._run("", 'rabbitmqctl --quiet export_definitions "$f" >&2 && cat "$f"')
        assert done.code == 0, done.stdout + done.stderr
        found: dict[str, Any] = json.loads(done.stdout)
        return found

    def metric(self, name: str) -> float:
        """The sum of a metric's series on its page /metrics."""
        page = self._evaluate("io:put_chars(prometheus_text_format:format()).")
        return sum(map(float, re.findall(rf"^{name}(?:{{.*}})? (\S+)$", page, re.MULTILINE)))

    def list_scratch_queues(self) -> set[tuple[str, ...]]:
        """Its scratch queues: vhost, name and type."""
        lines = [line.split(" ") for line in self._evaluate(QUEUES).splitlines()]
        return {
            (*(base64.b64decode(name).decode() for name in line[:2]), line[2])
            for line in lines
            if len(line) == 3
        }

    @contextlib.contextmanager
    def scratch(self) -> Generator[Broker]:
        """Without scratch vhosts and users, before and after."""
        self._evaluate(REMOVE)
        try:
            yield self
        finally:
            self._evaluate(REMOVE)

    def _evaluate(self, code: str) -> str:
        done = self._run(code, 'rabbitmqctl --quiet eval "$(cat "$f")"')
        assert done.code == 0, done.stdout + done.stderr
        return done.stdout

    def _run(self, given: str, command: str, seconds: float = 300) -> ExecResult:
        """Runs a shell command in it, with a file `$f` that holds `given`."""
        size = len(given.encode())
        script = (
            f'f=$(mktemp) && head -c {size} > "$f" && {command}; code=$?; rm -f "$f"; exit $code'
        )
        return exec_in_pod(
            region_cluster(self._estate, self._region),
            self._estate.outputs.namespace,
            "rabbitmq-0",
            ["sh", "-c", script],
            container="rabbitmq",
            stdin=given,
            seconds=seconds,
        )


def combined_definitions(samples: Sequence[Settings]) -> dict[str, list[Any]]:
    """The definitions of all of them."""
    whole: dict[str, list[Any]] = {}
    for settings in samples:
        users = settings.topology.users
        passwords = dict.fromkeys(users, "of-a-scratch-user")
        hashes = {name: HASH for name, user in users.items() if user.password == "hashed"}
        for section, items in build_definitions(
            settings.topology, users, passwords, LinkDefinitions(), hashes=hashes
        ).items():
            whole.setdefault(section, []).extend(items)
    return whole


def assert_broker_accepts_all(broker: Broker, samples: Sequence[Settings]) -> None:
    """That it takes each of them, and makes each queue of its type."""
    wanted = {
        (vhost, name, queue.type)
        for item in samples
        for vhost, content in item.topology.vhosts.items()
        for name, queue in content.queues.items()
    }
    assert {kind for _, _, kind in wanted} == {"quorum", "classic", "stream"}
    done = broker.take(combined_definitions(samples))
    if done.code:
        refused = {
            json.dumps(combined_definitions([item])): answer.stdout + answer.stderr
            for item in samples
            if (answer := broker.take(combined_definitions([item]))).code
        }
        raise AssertionError(
            "\n\n".join(f"{text}\n{why}" for text, why in refused.items()) or done.stderr
        )
    assert sorted(broker.list_scratch_queues() ^ wanted) == [], (
        "of another type than declared, or not there"
    )
