"""An image without a function that the fence calls: said before a broker runs it."""

from __future__ import annotations

import shutil
import subprocess
import tarfile
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml

from tests.lab.conftest import warren
from tests.lab.fenced import ARGUMENTS, Roles
from tests.lab.kube import region_cluster
from warren.clients.objects import ObjectRef
from warren.lab.image_store import ctr_command
from warren.lab.images import DEFAULT_RABBITMQ, wrap
from warren.lab.parts import build_parts

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]

WHOLE = f"lab.local/rabbitmq:{DEFAULT_RABBITMQ}"
LACKING = "lab.local/rabbitmq:lacking"
MODULE = "rabbit_networking"
"""Only the agent calls it, so the image passes the check of the plugin."""


@pytest.fixture
def incomplete_image(stack: Roles, tmp_path: Path) -> Iterator[str]:
    """East has the brokers' image without one of RabbitMQ's modules."""
    images = build_parts(print, [DEFAULT_RABBITMQ]).images
    root, archive = tmp_path / "root.tar", tmp_path / "image.tar"
    with tarfile.open(images[WHOLE]) as whole:
        layer = whole.extractfile(max(whole, key=lambda entry: entry.size))
        assert layer is not None
        with root.open("wb") as to:
            shutil.copyfileobj(layer, to)
    delete = ["tar", "--delete", "--wildcards", "--file", str(root), f"*/{MODULE}.beam"]
    subprocess.run(delete, check=True)
    wrap(LACKING, root, archive, ["rabbitmq-server"])
    socket = stack.lab.region("east").paths.containerd_socket
    subprocess.run(ctr_command(socket, "images", "import", str(archive)), check=True)
    yield LACKING
    subprocess.run(ctr_command(socket, "images", "remove", LACKING), check=True)


def test_image_that_would_break_fencing_is_refused(stack: Roles, incomplete_image: str) -> None:
    brokers = ObjectRef("v1", "Pod", stack.outputs.namespace, "rabbitmq-0")
    before = region_cluster(stack, "east").get(brokers)
    assert before is not None
    file = stack.directory / "Pulumi.roles.yaml"
    stack_file = file.read_text("utf-8")
    changed = yaml.safe_load(stack_file)
    changed["config"]["warren:regions"]["east"]["broker"] = {"image": incomplete_image}
    file.write_text(yaml.safe_dump(changed))
    try:
        done = warren("up", *ARGUMENTS, cwd=stack.directory)
    finally:
        file.write_text(stack_file)
    assert done.returncode == 1, done.stderr[-2000:]
    assert f"lacks functions that agents call: {MODULE}:" in done.stderr
    after = region_cluster(stack, "east").get(brokers)
    assert after is not None
    assert after["metadata"]["uid"] == before["metadata"]["uid"], "no broker was touched"
    assert stack.takes("east")
    again = warren("up", *ARGUMENTS, cwd=stack.directory)
    assert again.returncode == 0, again.stderr[-2000:]
