"""A lost region under the embedded engine: never dialled, kept as it is, and made up for when it is back."""

import json

import pytest

from tests.support.api_server import ApiServer
from tests.support.projects import ignore_progress
from warren.deploy.engines import text
from warren.deploy.engines.base import EngineOptions
from warren.deploy.engines.embedded.engine import EmbeddedEngine
from warren.errors import WarrenError
from warren.plan.text import format_plan_tree
from warren.project.declared_roles import read_lost_regions
from warren.project.project import Project, read_project

PROGRAM = """
import pulumi, pulumi_kubernetes as k, pulumi_random as random
from pulumi_kubernetes import core
config = pulumi.Config("small")
password = random.RandomPassword("password", length=config.get_int("length") or 20)
class Cloud(pulumi.ComponentResource):
    def __init__(self, name):
        super().__init__("warren:clouds:ExistingCluster", name)
        self.provider = k.Provider(name, kubeconfig=name, context="test",
                                   opts=pulumi.ResourceOptions(parent=self))
addresses, east = {}, None
for name in ("east", "west"):
    inside = pulumi.ResourceOptions(provider=Cloud(name).provider,
                                    protect=bool(config.get("protect")))
    east = east or inside.provider
    core.v1.Secret(f"{name}-secret", metadata={"name": "secret", "namespace": "space"},
                   string_data={"password": password.result}, opts=inside)
    addresses[name] = core.v1.Service(
        f"{name}-entry", metadata={"name": "entry", "namespace": "space"},
        spec={"type": "LoadBalancer", "ports": [{"port": config.get_int("port") or 5671}]},
        opts=inside).status.load_balancer.ingress[0].ip
    for extra in (config.get("extra") or "").split():
        core.v1.ConfigMap(f"{name}-{extra}", metadata={"name": extra, "namespace": "space"},
                          data={"value": config.get("value") or "a"}, opts=inside)
for name, other in (("east", "west"), ("west", "east")):
    core.v1.ConfigMap(f"{name}-link", metadata={"name": "link", "namespace": "space"},
                      data={"to": addresses[other], "value": config.get("value") or "a"}, opts=inside
                      if name == "west" else pulumi.ResourceOptions(provider=east))
pulumi.export("west", addresses["west"])
"""
MAPS = "/api/v1/namespaces/space/configmaps/"
SERVICE = "/api/v1/namespaces/space/services/entry"


class Watched(ApiServer):
    """An API server that knows of every connection, whatever is asked by it."""

    def __init__(self, identity: str, address: str) -> None:
        super().__init__()
        self.connections = 0
        self.identity = identity
        self.address = address

        self.server.verify_request = self.seen

    def seen(self, *_):
        self.connections += 1
        return True

    def status(self, body):
        if body["kind"] == "Service":
            return {"loadBalancer": {"ingress": [{"ip": self.address}]}}
        return super().status(body)


class Two:
    """A project of two regions, each with a cluster of its own."""

    def __init__(self, directory):
        self.directory = directory
        self.east = Watched("uid-of-east", "192.0.2.1")
        self.west = Watched("uid-of-west", "192.0.2.2")
        (directory / "Pulumi.yaml").write_text("name: small\nruntime: python\n")
        (directory / "__main__.py").write_text(PROGRAM)
        for name in ("east", "west"):
            (directory / name).write_text(getattr(self, name).kubeconfig())

    def project(self, *lost: str, **config: object) -> Project:
        values = {f"small:{key}": value for key, value in config.items()}
        dr = {"primary": "east", "standby": ["west"], "lost": list(lost)}
        content = json.dumps({"config": {**values, "warren:dr": dr}})
        (self.directory / "Pulumi.test.yaml").write_text(content)
        return read_project(self.directory, "test")

    def up(self, *lost, **config):
        return EmbeddedEngine(self.project(*lost, **config)).up(ignore_progress)

    def preview(self, *lost, **config):
        return EmbeddedEngine(self.project(*lost, **config)).preview(ignore_progress)

    def entries(self):
        found = json.loads((self.directory / ".warren/test/state.json").read_text())
        return {item["name"]: item for item in found["resources"] if item["custom"]}


@pytest.fixture
def two_regions(tmp_path):
    found = Two(tmp_path)
    yield found
    found.east.close()
    found.west.close()


@pytest.fixture
def forbid_west(two_regions):
    """From its call on, a connection to west fails the test."""
    before: list[int] = []
    yield lambda: before.append(two_regions.west.connections)
    assert before, "the test never said from when on"
    assert two_regions.west.connections == before[0], "the lost region's cluster was dialled"


def test_up_skips_the_lost_region_and_updates_the_other(two_regions, forbid_west):
    two_regions.up(extra="one two")
    forbid_west()
    objects, known = dict(two_regions.west.objects), two_regions.entries()
    found = two_regions.up("west", extra="one three", value="b", port=5672)
    # Changed: entry, link, one; gone: two; new: three. Of west all of it stays, of east none.
    assert found.lost == {"west": 5}
    assert found.counts["kept"] == 5
    assert (found.counts["create"], found.counts["delete"], found.counts["update"]) == (1, 1, 3)
    assert found.changes == 5
    assert not [line for line in found.changed if "west" in line]
    assert two_regions.west.objects == objects
    assert found.outputs["west"] == "192.0.2.2"
    assert two_regions.east.objects[f"{MAPS}link"]["data"]["to"] == "192.0.2.2", (
        "as it was last seen"
    )
    assert two_regions.east.objects[f"{MAPS}one"]["data"] == {"value": "b"}
    assert f"{MAPS}two" not in two_regions.east.objects
    now = two_regions.entries()
    west = [name for name in known if name.startswith("west")]
    assert len(west) == 6
    assert {name: now[name] for name in west} == {name: known[name] for name in west}
    assert "west-three" not in now


def test_up_changes_nothing_and_suggests_dr_lost_for_an_unreachable_region(
    two_regions: Two,
) -> None:
    """Not even in the other region, whose change would be half of one."""
    two_regions.up()
    two_regions.west.close()
    before, said = dict(two_regions.east.objects), list[str]()
    with pytest.raises(WarrenError) as told:
        EmbeddedEngine(two_regions.project(value="b")).up(said.append)
    assert two_regions.east.objects == before
    assert told.value.remedy.startswith("Nothing was changed. If west is lost, add lost: [west]")
    assert "warren failover --to REGION --lost west" in told.value.remedy
    (waits,) = [text for text in said if "retrying twice" in text]
    assert waits.endswith(
        "Nothing was changed yet. If west is lost, press Ctrl-C and add it to dr.lost"
    )


def test_passwords_are_generated_while_a_region_is_lost(two_regions, forbid_west):
    two_regions.up()
    forbid_west()
    secret = "/api/v1/namespaces/space/secrets/secret"
    before = two_regions.west.objects[secret]["applied"]
    found = two_regions.up("west", length=30)
    assert (found.counts["replace"], found.counts["update"], found.lost) == (1, 1, {"west": 1})
    assert two_regions.west.objects[secret]["applied"] == before
    assert len(two_regions.east.objects[secret]["applied"]["stringData"]["password"]) == 30


def test_up_applies_skipped_changes_when_the_region_is_no_longer_lost(two_regions: Two) -> None:
    two_regions.up(extra="one two")
    change = {"extra": "one three", "value": "b", "port": 5672}
    two_regions.up("west", **change)
    found = two_regions.up(**change)
    assert found.lost == {}
    assert (found.counts["create"], found.counts["delete"], found.counts["update"]) == (1, 1, 3)
    assert {f"{MAPS}one", f"{MAPS}three"} <= set(two_regions.west.objects)
    assert f"{MAPS}two" not in two_regions.west.objects
    assert set(two_regions.up(**change).counts) == {"same"}


def test_preview_marks_skipped_changes_without_contacting_the_lost_region(two_regions, forbid_west):
    two_regions.up(extra="one two")
    forbid_west()
    change = {"extra": "one three", "value": "b", "port": 5672}
    found = two_regions.preview("west", **change)
    assert found.lost == {"west": 5}
    done = two_regions.up("west", **change)
    assert found.changes == done.changes == 5
    for operation in ("create", "update", "replace", "delete", "kept"):
        assert found.counts[operation] == done.counts.get(operation, 0)
    shown = format_plan_tree(found)
    assert "= west-three" in shown
    assert "= west-two" in shown
    assert "west is lost (dr.lost) and skipped: 5 resources would change there" in shown
    assert found.to_json()["lost"] == {"west": 5}
    assert (
        format_plan_tree(two_regions.preview("west", **change))
        .splitlines()[-2]
        .startswith("west is lost")
    )


def test_lost_region_without_pending_changes_is_reported(two_regions, forbid_west):
    two_regions.up()
    forbid_west()
    found = two_regions.up("west")
    assert found.changes == 0
    assert found.to_json()["lost"] == {"west": 0}
    told = text.format_up_summary(found, lab_changed=False)
    assert told.splitlines()[1] == "west is lost (dr.lost) and skipped: it has no pending changes"
    assert two_regions.preview("west").changes == 0


def test_failed_run_keeps_the_lost_regions_address(two_regions, forbid_west):
    """The day begins with an `up` that fails since the region is gone."""
    two_regions.up()
    handle = two_regions.west.handle
    two_regions.west.handle = lambda method, path, body: (
        (500, {"reason": "X", "message": "gone"})
        if method == "PATCH" and path == SERVICE
        else handle(method, path, body)
    )
    with pytest.raises(WarrenError, match="gone"):
        two_regions.up(port=5672)
    assert two_regions.entries()["west-entry"]["intent"] == "update"
    forbid_west()
    found = two_regions.up("west", port=5672)
    assert found.outputs["west"] == "192.0.2.2"
    assert two_regions.east.objects[f"{MAPS}link"]["data"]["to"] == "192.0.2.2"
    assert found.lost["west"] >= 1


def test_down_skips_the_lost_region_and_keeps_its_state(two_regions, forbid_west):
    two_regions.up()
    forbid_west()
    objects = dict(two_regions.west.objects)
    found = EmbeddedEngine(two_regions.project("west")).down(ignore_progress)
    assert found.lost == {"west": 4}, "its provider, its Secret, its Service, its link"
    assert found.counts == {"delete": 6, "kept": 4}
    assert two_regions.west.objects == objects
    assert not [path for path in two_regions.east.objects if path.startswith(MAPS)]
    assert sorted(two_regions.entries()) == ["west", "west-entry", "west-link", "west-secret"]


def test_second_down_deletes_the_returned_region(two_regions: Two) -> None:
    two_regions.up()
    EmbeddedEngine(two_regions.project("west")).down(ignore_progress)
    EmbeddedEngine(two_regions.project()).down(ignore_progress)
    assert not [path for path in two_regions.west.objects if "/space/" in path]
    assert not (two_regions.directory / ".warren/test/state.json").exists()


def test_down_with_skip_unreachable_forgets_the_lost_region(two_regions, forbid_west):
    two_regions.up()
    forbid_west()
    said: list[str] = []
    options = EngineOptions(skip_unreachable=True)
    EmbeddedEngine(two_regions.project("west"), options).down(said.append)
    assert any("west is lost (dr.lost): skipped" in line for line in said)
    assert not (two_regions.directory / ".warren/test/state.json").exists()


def test_protected_resource_in_a_lost_region_blocks_no_other_region(two_regions, forbid_west):
    two_regions.up(extra="one", protect="yes")
    forbid_west()
    two_regions.up("west", extra="one")
    assert two_regions.entries()["west-one"]["protect"]
    assert not two_regions.entries()["east-one"]["protect"]
    assert two_regions.up("west").counts["delete"] == 1
    EmbeddedEngine(two_regions.project("west")).down(ignore_progress)
    assert "west-one" in two_regions.entries()


def test_lost_region_that_was_never_deployed_is_refused(two_regions, forbid_west):
    forbid_west()
    told = r"'west' is in dr\.lost, but was never deployed.*warren:regions"
    for run in (two_regions.up, two_regions.preview):
        with pytest.raises(WarrenError, match=told):
            run("west")
    assert two_regions.east.connections == 0


@pytest.mark.parametrize(
    "dr", ["text", {"lost": "west"}, {"lost": [1, None]}, {}, None, '{"lost": '], ids=str
)
def test_malformed_dr_lost_yields_no_lost_regions(tmp_path, dr):
    """It is told of where settings are read; `down` reads none."""
    project = Project(tmp_path, "small", "test", {"warren:dr": dr})
    assert read_lost_regions(project) == frozenset()
    as_text = Project(tmp_path, "small", "test", {"warren:dr": '{"lost": ["west"]}'})
    assert read_lost_regions(as_text) == {"west"}
