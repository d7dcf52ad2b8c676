"""Brokers and their helpers start whatever the node's limit of open files, and however small their memory."""

import shutil
import subprocess
from pathlib import Path
from typing import Any

import pytest

from tests.support import stack_files
from tests.unit.rendered.manifests import manifests
from warren.components.rabbitmq.broker.configuration import render_rabbitmq_conf
from warren.components.rabbitmq.broker.names import BrokerNames
from warren.components.rabbitmq.broker.pod import build_broker_environment, build_broker_pod
from warren.components.settings.models.broker.broker import Broker

NAMES = BrokerNames("rabbitmq")
RAFT, QUORUM = "raft.wal_max_size_bytes", "quorum_queue.wal_max_size_bytes"
MIB = 2**20


def broker_containers(**settings: Any) -> list[Any]:
    spec: Any = build_broker_pod(Broker.model_validate(settings), NAMES, {}, "checksum").spec
    return [*spec.containers, *spec.init_containers]


def test_every_container_of_the_brokers_image_limits_erlangs_ports() -> None:
    limits: dict[tuple[str, str], set[str | None]] = {}
    for stack in ("dev", "everything"):
        for item in manifests(stack):
            if item.document["kind"] not in ("StatefulSet", "Deployment", "Job", "CronJob"):
                continue
            spec = item.document["spec"].get("jobTemplate", item.document)["spec"]["template"][
                "spec"
            ]
            for container in (*spec["containers"], *spec.get("initContainers", ())):
                if (
                    container["image"]
                    == stack_files.settings(stack).regions[item.region].broker.image
                ):
                    env = {entry["name"]: entry.get("value") for entry in container.get("env", ())}
                    key = item.document["kind"], container["name"]
                    limits.setdefault(key, set()).add(env.get("ERL_MAX_PORTS"))
    assert {name for _, name in limits} >= {
        "rabbitmq",
        "warden",
        "check",
        "reconcile",
        "follower",
        "backup",
    }
    assert limits == {key: {"65536"} for key in limits}


@pytest.mark.parametrize("name", ["ERL_MAX_PORTS", "RABBITMQ_MAX_OPEN_FILES"])
def test_users_limit_variable_replaces_the_default(name: str) -> None:
    for container in broker_containers(pods={"env": {name: "200000"}}):
        assert [item.value for item in container.env if item.name == name] == ["200000"]


@pytest.mark.parametrize(
    ("wanted", "soft_limit"), [(None, 4096), ("2048", 2048), ("8192", 4096), ("many", 4096)]
)
def test_the_broker_starts_with_a_raised_soft_limit_of_files(
    wanted: str | None, soft_limit: int, tmp_path: Path
) -> None:
    server = tmp_path / "rabbitmq-server"
    server.write_text(
        '#!/bin/sh\necho "$(ulimit -Sn) ${RABBITMQ_MAX_OPEN_FILES-unset} $ERL_AFLAGS"\n'
    )
    server.chmod(0o755)
    env = {"PATH": f"{tmp_path}:/usr/bin:/bin"} | (
        {"RABBITMQ_MAX_OPEN_FILES": wanted} if wanted else {}
    )
    runtime = [str(shutil.which("sh")), "-ec", 'ulimit -Sn 1024; ulimit -Hn 4096; exec "$@"', "sh"]
    command = [*runtime, *broker_containers()[0].command]
    done = subprocess.run(command, env=env, capture_output=True, text=True, check=True)
    assert done.stdout == f"{soft_limit} unset -s file eval /etc/rabbitmq/preload.eval\n"


def wal_sizes(memory: str, **configuration: Any) -> tuple[dict[str, int], int | None]:
    """Returns the sizes in rabbitmq.conf, and the one on the broker's command line."""
    broker = Broker.model_validate(
        {"resources": {"memory": memory}, "configuration": configuration}
    )
    lines = (line.split(" = ") for line in render_rabbitmq_conf(broker, NAMES, "c").splitlines())
    env = {item.name: str(item.value) for item in build_broker_environment(broker, NAMES)}
    size = env["RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS"].partition(
        " -rabbit quorum_wal_max_size_bytes "
    )[2]
    return {key: int(text) for key, text in lines if "wal_max" in key}, int(size) if size else None


@pytest.mark.parametrize(
    ("memory", "mebibytes"),
    [("256Mi", 16), ("512Mi", 16), ("768Mi", 37), ("1Gi", 78), ("2Gi", 242)],
)
def test_the_wal_of_a_small_broker_fits_its_memory(memory: str, mebibytes: int) -> None:
    assert wal_sizes(memory) == ({RAFT: mebibytes * MIB}, mebibytes * MIB)


def test_the_wal_keeps_rabbitmqs_default_where_that_fits_below_the_watermark() -> None:
    assert wal_sizes("4Gi") == ({}, None)
    assert wal_sizes("4Gi", vm_memory_high_watermark=0.3)[1] == 242 * MIB


@pytest.mark.parametrize("memory", ["768Mi", "8Gi"])
def test_a_stacks_own_wal_size_wins(memory: str) -> None:
    assert wal_sizes(memory, additional={RAFT: 10**8}) == ({RAFT: 10**8}, 10**8)
    assert wal_sizes(memory, additional={QUORUM: 10**8}) == ({QUORUM: 10**8}, None)
