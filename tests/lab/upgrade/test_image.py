"""An upgrade of the brokers' image under load, and its refusals."""

from __future__ import annotations

import subprocess

import pytest

from lab import store
from lab.api import Lab
from tests.lab.maintenance.site import THREE, Site
from tests.lab.maintenance.traffic import traffic
from tests.lab.waiting import until

pytestmark = [pytest.mark.own_lab, pytest.mark.usefixtures("refusals_are_expected")]

OLD, NEW = "lab.local/rabbitmq:4.3", "lab.local/rabbitmq:4.3-next"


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


@pytest.mark.soak
def test_an_image_that_cannot_be_pulled_reaches_no_broker(site: Site) -> None:
    error = site.refused("upgrade", "east", "--force", "--image", f"{OLD}-missing")
    assert "No broker was restarted" in error
    assert site.ask("up")["changed"] == []
