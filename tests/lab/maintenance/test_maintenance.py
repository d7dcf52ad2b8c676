"""Scale, larger volumes, rotation, restart, upgrade and forget, each under load; and their refusals."""

from __future__ import annotations

import shutil
import ssl
import subprocess
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from pika.exceptions import AMQPError

from lab import store
from lab.api import Lab
from lab.objects import STORAGE_CLASS
from tests.lab.conftest import ROOT, warren
from tests.lab.dev_stack import EMBEDDED
from tests.lab.maintenance.site import Site, traffic
from tests.lab.waiting import until
from warren.clients.objects import ObjectRef
from warren.maintenance.restart import uid
from warren.maintenance.survey import broker_names
from warren.recovery.region import secret

pytestmark = [pytest.mark.own_lab, pytest.mark.usefixtures("refusals_are_expected")]

THREE = broker_names(3)
OLD, NEW = "lab.local/rabbitmq:4.3", "lab.local/rabbitmq:4.3-next"


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    directory = tmp_path_factory.mktemp("maintenance")
    for name in ("components", "lab", "warren", "__main__.py", "Pulumi.yaml"):
        (directory / name).symlink_to(ROOT / name)
    shutil.copy(Path(__file__).with_name("stack.yaml"), directory / "Pulumi.dev.yaml")
    try:
        done = warren("up", *EMBEDDED, cwd=directory)
        assert done.returncode == 0, done.stderr[-3000:]
        yield Site(directory)
    finally:
        Lab(directory / ".lab").down()


@pytest.fixture
def figures(capsys: pytest.CaptureFixture[str]) -> Iterator[list[str]]:
    found: list[str] = []
    yield found
    with capsys.disabled():
        print("", *found, sep="\n")


def test_volumes_grow_one_by_one_and_no_broker_restarts(site: Site, figures: list[str]) -> None:
    """The lab's volumes are directories without a size, so the test answers as a storage driver would."""
    east, pods, command = site.east, site.pods(), ("scale", "east", "--storage", "2Gi")
    assert "allowVolumeExpansion" in site.refused(*command)
    storage_class = ObjectRef("storage.k8s.io/v1", "StorageClass", "", STORAGE_CLASS)
    east.patch(storage_class, {"allowVolumeExpansion": True})

    def growing() -> list[str]:
        claims = {name: east.cluster.request("GET", east.claim(name).path()) for name in THREE}
        return [
            name
            for name, claim in claims.items()
            if claim["spec"]["resources"]["requests"] != claim["status"]["capacity"]
        ]

    with traffic(site, "larger volumes", figures), ThreadPoolExecutor() as pool:
        done = pool.submit(site.do, *command)
        for name in THREE:
            assert until(lambda: growing() or (done.done() and done.result())) == [name]
            east.patch(east.claim(name), {"status": {"capacity": {"storage": "2Gi"}}}, "/status")
        done.result()
    live = east.stateful_set()
    assert (
        live["spec"]["volumeClaimTemplates"][0]["spec"]["resources"]["requests"]["storage"] == "2Gi"
    )
    owners = [item for item in live["metadata"]["managedFields"] if "f:spec" in item["fieldsV1"]]
    assert [item["manager"] for item in owners] == ["warren"]
    assert site.pods() == pods
    assert site.ask("up")["changed"] == []


def test_three_brokers_become_five_and_three(site: Site, figures: list[str]) -> None:
    east, pods = site.east, site.pods()
    assert "4 is even" in site.refused("scale", "east", "4")
    with traffic(site, "scale 3 to 5", figures):
        site.do("scale", "east", "5")
    assert site.members() == {("quorum", 5), ("stream", 5)}

    east.run("rabbitmq-1", "rabbitmqctl", "stop_app")
    try:
        assert "rabbitmq-1 is not running. To keep a quorum" in site.refused("scale", "east", "3")
    finally:
        east.run("rabbitmq-1", "rabbitmqctl", "start_app")
    east.wait(lambda: east.survey().troubles(broker_names(5)))

    with traffic(site, "scale 5 to 3", figures):
        site.do("scale", "east", "3")
    assert site.members() == {("quorum", 3), ("stream", 3)}
    assert east.survey().members == {*THREE}
    until(lambda: site.pods() == pods)
    assert "the volume of rabbitmq-3 was kept" in site.refused("scale", "east", "5")
    site.do("scale", "east", "3", "--delete-volumes")
    assert [name for name in broker_names(5) if east.cluster.get(east.claim(name))] == THREE
    assert site.ask("up")["changed"] == []


def test_passwords_and_certificates_change_without_a_restart(
    site: Site, figures: list[str]
) -> None:
    east, old, pods = site.east, site.outputs, site.pods()
    with traffic(site, "rotate passwords", figures):
        site.do("rotate", "passwords")
        site.refresh()
    with pytest.raises(AMQPError):
        site.connect("east", "producer", old.users["producer"])

    def keys() -> set[str]:
        names = ("rabbitmq-tls", "rabbitmq-distribution")
        return {secret(east.cluster, east.namespace, name, "tls.key") for name in names}

    before = keys()
    with traffic(site, "rotate certificates", figures):
        site.do("rotate", "certificates")
    assert not keys() & before
    served = {ssl.get_server_certificate((old.regions["east"].host, 5671)) for _ in range(9)}
    assert served == {secret(east.cluster, east.namespace, "rabbitmq-tls", "tls.crt")}
    assert site.pods() == pods


def test_running_brokers_take_a_new_cookie_and_restart_with_it(
    site: Site, figures: list[str]
) -> None:
    def cookies() -> set[str]:
        return {site.east.run(name, "sh", "-c", "sha256sum ~/.erlang.cookie") for name in THREE}

    old, pods = cookies(), site.pods()
    with traffic(site, "rotate cookie", figures):
        site.do("rotate", "cookie", "east")
    assert not cookies() & old
    assert site.pods() == pods
    with traffic(site, "restart", figures):
        site.do("restart", "east")
    assert not site.pods() & pods


def test_an_upgrade_is_refused_with_an_alarm_and_then_goes_standby_first(
    site: Site, figures: list[str]
) -> None:
    """The lab has no two releases with an upgrade path, so the new image is the old one by another tag."""
    for region in ("east", "west"):
        socket = Lab(site.directory / ".lab").region(region).paths.containerd_socket
        subprocess.run(store.ctr(socket, "images", "tag", "--force", OLD, NEW), check=True)
    east, text = site.east, site.file.read_text()
    east.run("rabbitmq-1", "rabbitmqctl", "set_disk_free_limit", "1000000GB")
    try:
        until(lambda: east.survey().alarms)
        assert "rabbitmq-1 has a disk alarm" in site.refused("upgrade", "--image", NEW)
    finally:
        east.run("rabbitmq-1", "rabbitmqctl", "set_disk_free_limit", "100MB")
    until(lambda: not east.survey().alarms)

    with traffic(site, "upgrade", figures):
        site.do("upgrade", "--image", NEW)
    pods = [*site.west.pods().values(), *(east.pods()[name] for name in reversed(THREE))]
    assert pods == sorted(pods, key=lambda pod: pod["metadata"]["creationTimestamp"])
    assert {item["image"] for pod in pods for item in pod["spec"]["containers"]} == {NEW}
    assert site.file.read_text() == text.replace(OLD, NEW)
    assert site.ask("up")["changed"] == []


def test_the_seed_is_forgotten_and_joins_again_with_an_empty_volume(
    site: Site, figures: list[str]
) -> None:
    east = site.east
    volume = uid(east.cluster.get(east.claim("rabbitmq-0")))
    with traffic(site, "forget", figures):
        east.run("rabbitmq-0", "rabbitmqctl", "stop_app")
        site.do("forget", "east", "rabbitmq-0")
    assert uid(east.cluster.get(east.claim("rabbitmq-0"))) not in ("", volume)
    assert site.members() == {("quorum", 3), ("stream", 3)}


@pytest.mark.soak
def test_an_image_that_cannot_be_pulled_reaches_no_broker(site: Site) -> None:
    error = site.refused("upgrade", "east", "--force", "--image", f"{OLD}-missing")
    assert "No broker was restarted" in error
    assert site.ask("up")["changed"] == []
