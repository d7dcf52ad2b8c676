"""An upgrade of the brokers' image under load, and its refusals."""

from __future__ import annotations

import pytest

from tests.lab.images import tag_next_image
from tests.lab.maintenance.conftest import DEBIAN_STACK
from tests.lab.maintenance.site import THREE, Site
from tests.lab.maintenance.traffic import lossless_traffic
from tests.lab.waiting import poll_until
from warren.clients.objects import ObjectRef
from warren.lab.api import Lab
from warren.lab.previous_series import PREVIOUS_SERIES

pytestmark = [pytest.mark.own_lab, pytest.mark.usefixtures("refusals_are_expected")]

SERIES = PREVIOUS_SERIES.tag
"""The series to upgrade from."""

OLD, BUILT, NEW = (f"lab.local/rabbitmq:{tag}" for tag in (SERIES, "4.3", "4.3-next"))


@pytest.fixture(scope="module")
def stack_text() -> str:
    # The older series can't replicate queues.
    plain = DEBIAN_STACK.replace("shape: active-passive\n    replicate: queues", "shape: none")
    return plain.replace(BUILT, f'{OLD}\n    version: "{SERIES}"').replace(
        "[east, west] }", f"[east, west], rabbitmq: ['{SERIES}', '4.3'] }}"
    )


def test_an_upgrade_is_refused_with_an_alarm_and_then_goes_standby_first(
    site: Site, figures: list[str]
) -> None:
    tag_next_image(Lab(site.directory / ".lab"), BUILT)
    east, text = site.east, site.file.read_text()
    east.run_command("rabbitmq-1", "rabbitmqctl", "set_disk_free_limit", "1000000GB")
    try:
        poll_until(lambda: east.fetch_cluster_state().alarms)
        assert "rabbitmq-1 has a disk alarm" in site.refused("upgrade", "--image", NEW)
    finally:
        east.run_command("rabbitmq-1", "rabbitmqctl", "set_disk_free_limit", "100MB")
    poll_until(lambda: not east.fetch_cluster_state().alarms)

    def standby_revisions() -> int:
        ref = ObjectRef("apps/v1", "ControllerRevision", east.namespace, "")
        items = site.west.cluster.request("GET", ref.path(with_name=False))["items"]
        return sum(item["metadata"]["ownerReferences"][0]["name"] == "rabbitmq" for item in items)

    revisions = standby_revisions()
    (before,) = {*east.fetch_cluster_state().running.values()}
    assert before.startswith(f"{SERIES}.")
    with lossless_traffic(site, f"upgrade from {before} to 4.3", figures):
        site.do("upgrade", "--image", NEW)
    for survey in (east.fetch_cluster_state(), site.west.fetch_cluster_state()):
        assert {version[:4] for version in survey.running.values()} == {"4.3."}
        assert not survey.disabled_flags
    pods = [
        *site.west.fetch_pods().values(),
        *(east.fetch_pods()[name] for name in reversed(THREE)),
    ]
    assert pods == sorted(pods, key=lambda pod: pod["metadata"]["creationTimestamp"])
    assert {item["image"] for pod in pods for item in pod["spec"]["containers"]} == {NEW}
    assert site.file.read_text() == text.replace(OLD, NEW).replace(f'"{SERIES}"', '"4.3"')
    assert standby_revisions() == revisions + 1, "the standby restarted more than once"
    assert site.ask("up")["changed"] == []


@pytest.mark.soak
def test_an_image_that_cannot_be_pulled_reaches_no_broker(site: Site) -> None:
    error = site.refused("upgrade", "--region", "east", "--force", "--image", f"{BUILT}-missing")
    assert "No broker was restarted" in error
    assert site.ask("up")["changed"] == []
