"""Federation and shovels do not cost an imported stack its replication; what does is named."""

from dataclasses import replace

from tests.unit.warren.setup.importing.brought_files import OLD_SERIES, Import
from tests.unit.warren.setup.importing.conversion import TARGET, converted, parameter
from warren.components.settings import parse


def test_external_federation_keeps_the_replication_and_follows_the_primary():
    settings = parse(Import("federated-dr.json").values)
    assert settings.dr.replicates_queues
    assert settings.topology.vhosts["shop"].policies["fed"].regions is None
    upstream = settings.topology.vhosts["shop"].upstreams["site-b"]
    assert (upstream.follows_primary, upstream.regions) == (True, ["east", "west"])


def test_a_shovel_from_a_stream_runs_in_the_primary_alone():
    ends = {"src-uri": "amqp://", "src-queue": "log", "dest-uri": "amqp://", "dest-queue": "work"}
    settings, report = converted(
        queues=[{"name": "log", "type": "stream"}, {"name": "work"}],
        parameters=[parameter("shovel", "feed", ends)],
    )
    assert settings.dr.replicates_queues
    assert settings.topology.vhosts["/"].shovels["feed"].follows_primary
    assert "shovels.feed: moves messages in the primary alone" in report


def test_a_standby_that_is_named_primary_gets_no_feeder():
    contexts = dict(zip(("east", "primary"), TARGET.contexts.values(), strict=True))
    files = "links/own-cluster.yaml", "links/upstream-to-own-service.json"
    found = Import(*files, target=replace(TARGET, contexts=contexts))
    assert found.vhosts["b"]["upstreams"]["from-a"]["regions"] == ["east"]
    assert "write the new primary under regions" in found.report


def test_federation_between_vhosts_leaves_the_standby_its_policy():
    keys = {"federation-upstream-set": "all", "max-length": 5}
    settings, report = converted(
        vhosts=[{"name": name} for name in "ab"],
        policies=[{"name": "fed", "pattern": "^orders$", "definition": keys}],
        parameters=[parameter("federation-upstream", x, {"uri": f"amqp:///{x}"}) for x in "ab"],
    )
    vhost = settings.topology.vhosts["/"]
    assert (settings.dr.replicates_queues, vhost.policies["fed"].regions) == (True, None)
    assert [item.follows_primary for item in vhost.upstreams.values()] == [True, True]
    assert "It follows a failover by itself" in report


def test_an_obstacle_gives_a_stack_without_a_standby_and_is_named():
    found = Import("federated-dr.json", target=OLD_SERIES)
    assert (list(found.values["regions"]), parse(found.values).dr.standby) == (["east"], [])
    assert "dr: no standby in west: broker.version" in found.report
    assert "4.3 or later" in found.protection.splitlines()[-1]
