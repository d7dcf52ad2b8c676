"""What a stack or a team declares reaches a standby that missed the update. The topology Job is real."""

import json
from typing import Any

import pika
import pytest

from tests.brokers.broker import HOST
from tests.brokers.changes.lone_broker import read_ring
from tests.brokers.cluster import make_bodies
from tests.brokers.links.linked import CONTEXT
from tests.brokers.preloading import add_preload
from tests.brokers.regions import Region, run_regions
from tests.brokers.waiting import wait_for_value, wait_until
from tests.erlang.code import TOPOLOGY
from tests.support.vhost_programs import define_ring
from warren.components.roles.fence import build_declared_fence
from warren.components.roles.revision import build_region_revision
from warren.components.settings import parse
from warren.components.settings.models.topology.topology import topology_in_region
from warren.components.topology.definitions import LinkDefinitions, build_definitions
from warren.components.topology.users import add_builtin_users

_LOAD = """
[begin
     {ok, Module, Code} = compile:file(File, [binary, no_copt, no_ssa_opt]),
     {module, Module} = code:load_binary(Module, File, Code)
 end || File <- filelib:wildcard("/mnt/job/*.erl")], ok
"""
_RUN_JOB = """
Client = warren_topology_http:connect(binary_to_list(Base), "guest", <<"guest">>, ""),
warren_topology_reconcile:run(Client, Body, 0)
"""
WORK = {"exchanges": {"orders": {"type": "topic"}}, "queues": {"work": {"type": "quorum"}}}


def load_job(region: Region) -> None:
    (folder := region.broker.directory / "job").mkdir()
    for file in TOPOLOGY.list_files("src"):
        (folder / file.name).write_text(file.read_text())
    region.evaluate(_LOAD)
    region.set_parameter("warren_declared", {"vhosts": ["/api/vhosts/%2F"]})


def prepare_as_deployed(region: Region) -> None:
    add_preload(region.broker)


@pytest.fixture(scope="module")
def shared_regions(tmp_path_factory):
    directory = tmp_path_factory.mktemp("declared")
    with run_regions(directory, prepare=prepare_as_deployed, east=1, west=1) as regions:
        for region in regions.all:
            load_job(region)
        yield regions


@pytest.fixture
def regions(shared_regions):
    """Both regions have `WORK`."""
    shared_regions.heal()
    for region in shared_regions.all:
        apply_stack(region)
    wait_until_alike(shared_regions)
    return shared_regions


def run_job(region: Region, document: dict[str, Any]) -> None:
    base = f"http://{HOST}:{region.broker.ports['http']}"
    region.evaluate(_RUN_JOB, Base=base, Body=json.dumps(document))


def parse_stack(vhosts: dict[str, Any], users: dict[str, Any], links=()):
    places = {
        name: {"cloud": "existing", "context": name, "egress": [f"192.0.2.{number}/32"]}
        for number, name in enumerate(("east", "west", "asia"))
    }
    return parse(
        {
            "domain": "rabbit.test",
            "regions": places,
            "broker": {
                "replicas": 1,
                "service": {"allowed_sources": ["203.0.113.0/24"]},
                "plugins": ["rabbitmq_consistent_hash_exchange"],
            },
            "dr": {
                "primary": "east",
                "standby": ["west"],
                "shape": "active-passive",
                "replicate": "queues",
            },
            "links": list(links),
            "topology": {"vhosts": vhosts, "users": users},
        }
    )


def apply_stack(region: Region, *, users=None, login="one", links=(), **vhost: Any) -> None:
    """Runs the Job for `WORK` and more. The links count for the revision, and are not applied."""
    settings = parse_stack({"/": WORK | vhost}, users or {}, links)
    roles = add_builtin_users(settings.topology.users)
    passwords = {name: region.name if one.is_operator else login for name, one in roles.items()}
    replication = region.get("global-parameters", "warren_replication")
    document = build_definitions(
        topology_in_region(settings.topology, region.name),
        roles,
        passwords,
        LinkDefinitions(global_parameters=[replication]),
        build_declared_fence(region.name, settings),
    )
    revision = build_region_revision(region.name, CONTEXT, settings, passwords, {})
    run_job(region, {**document, "revision": revision})


def read_revision(region: Region) -> dict[str, Any]:
    return json.loads(region.get("global-parameters", "warren_revision")["value"])


def wait_until_alike(regions) -> None:
    regions.standby.catch_up(regions.primary)
    wait_until(
        lambda: len({read_revision(region)["digest"] for region in regions.all}) == 1,
        lambda: regions.standby.replica(regions.primary),
    )


def wait_until_followed(regions) -> None:
    """Waits until the standby has compared its definitions with the primary's present ones."""
    name = f"marker.{len(regions.primary.get('exchanges'))}"
    regions.primary.put("exchanges", "/", name, type="fanout")
    wait_until(lambda: regions.standby.get("exchanges", "/", name))


def bind(*keys: str, queue="work") -> list[dict[str, str]]:
    return [{"exchange": "orders", "queue": queue, "routing_key": key} for key in keys]


def list_keys(region: Region) -> list[str]:
    bindings = region.get("exchanges", "/", "orders", "bindings", "source")
    return sorted(item["routing_key"] for item in bindings)


def read_fenced_users(region: Region) -> dict[str, Any]:
    return dict(region.get("global-parameters", "warren_fence")["value"]["users"])


def test_a_binding_that_a_lost_region_missed_routes_after_its_promotion(regions):
    returned = regions.standby
    regions.cut(returned)
    apply_stack(regions.primary, bindings=bind("new"))
    regions.heal()
    regions.switch_over()
    returned.publish("new", make_bodies("order", 100), "orders")
    assert returned.consume("work") == make_bodies("order", 100)


def test_a_standby_that_copies_other_weights_keeps_its_queues_on_the_ring(regions):
    for region in regions.all:
        apply_stack(region, **define_ring(a=1, b=1))
    apply_stack(regions.primary, **define_ring(a=2, b=3))
    wait_until_alike(regions)
    assert sorted(read_ring(regions.standby, "/", "shards")) == list("aabbb")


def test_added_changed_and_removed_objects_reach_the_standby(regions):
    primary, standby = regions.primary, regions.standby
    policy = {"pattern": "^x", "definition": {"max-length": 5}}
    for region in regions.all:
        apply_stack(
            region,
            queues={"work": {"type": "quorum", "max_length": 10}},
            exchanges=WORK["exchanges"] | {"old": {"type": "fanout"}},
            policies={"old": policy},
            bindings=bind("old"),
            users={"old": {"role": "producer"}, "stays": {"role": "producer"}},
        )
    regions.cut(standby)
    operator = standby.get("users", "monitoring")
    apply_stack(
        primary,
        queues={"work": {"type": "quorum", "max_length": 20}, "new": {"type": "quorum"}},
        bindings=bind("new", queue="new"),
        users={
            "new": {"role": "producer", "limits": {"max_connections": 7}},
            "stays": {"role": "consumer"},
            "unfenced": {"role": "consumer", "fenced": False},
        },
        login="two",
    )
    regions.heal()
    wait_until_alike(regions)
    assert list_keys(standby) == ["new"]
    assert standby.get("policies", "/", "warren.queue.work")["definition"]["max-length"] == 20
    for path in (("exchanges", "/", "old"), ("policies", "/", "old"), ("users", "old")):
        assert standby.get(*path) is None
    for name in ("new", "stays"):
        user, original = (
            next(one for one in region.get("definitions")["users"] if one["name"] == name)
            for region in (standby, primary)
        )
        assert (user["password_hash"], user["tags"]) == (original["password_hash"], [])
        assert user["limits"]["max-connections"] == 0
        assert standby.get("permissions", "/", name) == primary.get("permissions", "/", name)
    # From these the agent gives the users their limits when the region opens.
    assert read_fenced_users(standby) == read_fenced_users(primary)
    assert read_fenced_users(standby)["new"]["max-connections"] == 7
    assert standby.get("users", "monitoring") == operator
    assert standby.get("users", "unfenced") == primary.get("users", "unfenced")
    assert standby.replica(primary)["outdated"] is False


def test_a_copied_password_closes_the_connections_of_a_standbys_reader(regions):
    users = {"reader": {"role": "consumer", "fenced": False}}
    for region in regions.all:
        apply_stack(region, users=users)
    parameters = regions.standby.broker.describe_client()
    parameters.credentials = pika.PlainCredentials("reader", "one")
    connection = pika.BlockingConnection(parameters)
    wait_until(lambda: regions.standby.get("connections", "username", "reader"))
    apply_stack(regions.primary, users=users, login="two")
    wait_until(lambda: not regions.standby.get("connections", "username", "reader"))
    with pytest.raises(pika.exceptions.AMQPConnectionError):
        connection.channel()


def test_the_job_deletes_a_copied_object_that_the_stack_has_dropped(regions):
    apply_stack(regions.primary, bindings=bind("copied"))
    wait_for_value(lambda: list_keys(regions.standby), ["copied"])
    wait_until_alike(regions)
    regions.cut(regions.standby)
    apply_stack(regions.standby, bindings=bind("later"))
    assert list_keys(regions.standby) == ["later"]


def test_a_standby_that_is_ahead_is_not_set_back(regions):
    apply_stack(regions.standby, bindings=bind("ahead"))
    wait_until_followed(regions)
    assert list_keys(regions.standby) == ["ahead"]
    assert regions.standby.replica(regions.primary)["outdated"] is False


def test_an_old_job_that_runs_again_does_not_keep_the_standby_behind(regions):
    apply_stack(regions.primary, bindings=bind("new"))
    wait_until_alike(regions)
    apply_stack(regions.standby)
    wait_for_value(lambda: list_keys(regions.standby), ["new"])


def test_what_the_primary_declares_for_itself_is_not_copied(regions):
    own = {"own": {"type": "fanout", "regions": [regions.primary.name]}}
    apply_stack(regions.primary, exchanges=WORK["exchanges"] | own, bindings=bind("shared"))
    wait_until_alike(regions)
    assert list_keys(regions.standby) == ["shared"]
    assert regions.standby.get("exchanges", "/", "own") is None
    assert regions.standby.replica(regions.primary)["outdated"] is False


def test_a_standby_without_a_new_link_is_outdated_until_its_job_has_run(regions):
    links = [{"kind": "federation", "from": "primary", "to": "asia", "exchanges": "^orders$"}]
    apply_stack(regions.primary, links=links, bindings=bind("new"))
    wait_until_alike(regions)
    assert list_keys(regions.standby) == ["new"]
    assert regions.standby.replica(regions.primary)["outdated"] is True
    apply_stack(regions.standby, links=links, bindings=bind("new"))
    assert regions.standby.replica(regions.primary)["outdated"] is False


def test_a_dropped_stream_with_messages_is_not_deleted_in_the_standby(regions):
    """The messages of `local.*` are not handed over, so the primary does not get the stream back."""
    primary, standby = regions.primary, regions.standby
    for region in regions.all:
        apply_stack(region, queues=WORK["queues"] | {"local.log": {"type": "stream"}})
    regions.cut(standby)
    standby.publish("local.log", [b"only here"])
    primary.request("DELETE", "queues", "/", "local.log")
    apply_stack(primary)
    regions.heal()
    standby.wait_for_replica(
        primary, lambda replica: "no longer declares" in replica["errors"].get("definitions", "")
    )
    assert standby.read_stream("local.log") == [b"only here"]
    assert standby.replica(primary)["outdated"] is True
    standby.request("DELETE", "queues", "/", "local.log")
    wait_until_alike(regions)


def apply_team(region: Region, name="team", owner=(), **queue: Any) -> None:
    settings = parse_stack({name: {"queues": {"jobs": {"type": "quorum", **queue}}}}, {})
    document = build_definitions(settings.topology, {}, {}, LinkDefinitions())
    document["permissions"] = [
        {"user": "guest", "vhost": name, "configure": ".*", "write": ".*", "read": ".*"}
    ]
    run_job(
        region,
        {
            **document,
            "owner": {"id": f"shop/prod/vhost/{name}", "operators": ["guest"], **dict(owner)},
        },
    )


def read_team_record(region: Region) -> dict[str, Any] | None:
    found = region.get("global-parameters", "warren_owner.shop/prod/vhost/team")
    return found and found["value"]


def test_a_teams_queue_policy_and_record_reach_a_standby_that_its_job_never_saw(regions):
    primary, standby = regions.primary, regions.standby
    apply_team(primary, message_ttl="1h")
    wait_for_value(lambda: read_team_record(standby), read_team_record(primary) | {"copied": True})
    policy = wait_until(lambda: standby.get("policies", "team", "warren.queue.jobs"))
    assert policy["definition"]["message-ttl"] == 3_600_000
    # By the record, the team's next Job knows what to delete. Its own record is never replaced by a copy.
    standby.direct(follow=None)
    apply_team(standby)
    assert standby.get("policies", "team", "warren.queue.jobs") is None
    written = read_team_record(standby)
    regions.tell_role(standby)
    wait_until_followed(regions)
    assert read_team_record(standby) == written != read_team_record(primary)


def describe_owner(group: str, serial: int, local: str = "") -> dict[str, Any]:
    regions = dict.fromkeys(("east", "west"), local)
    return {
        "revision": {"group": group, "serial": serial, "digest": str(serial), "regions": regions}
    }


@pytest.mark.parametrize(
    ("name", "old", "new"),
    [
        ("regional", {"regional": True}, {"regional": True}),
        ("later", describe_owner("later", 0), describe_owner("later", 1)),
    ],
)
def test_the_primary_does_not_undo_an_owners_update_of_the_standby(regions, name, old, new):
    for region in regions.all:
        apply_team(region, name, old, message_ttl="1h")
    wait_until_followed(regions)
    apply_team(regions.standby, name, new, message_ttl="2h")
    for _ in range(2):  # the second comparison begins after the Job
        wait_until_followed(regions)
    policy = regions.standby.get("policies", name, "warren.queue.jobs")
    assert policy["definition"]["message-ttl"] == 7_200_000


def test_a_standby_without_an_owners_link_is_outdated_until_that_owners_job_has_run(regions):
    link = {"owner": {"id": "shop/prod/federation/orders", **describe_owner("orders", 0, "a link")}}
    run_job(regions.primary, link)
    regions.standby.wait_for_replica(regions.primary, lambda replica: replica["outdated"])
    run_job(regions.standby, link)
    assert regions.standby.replica(regions.primary)["outdated"] is False


def test_a_stack_beyond_rabbitmqs_limit_on_a_parameter_reaches_the_standby(regions):
    keys = [f"{number:04}".ljust(200, "x") for number in range(700)]
    apply_stack(regions.primary, bindings=bind(*keys))
    wait_until_alike(regions)
    assert list_keys(regions.standby) == keys
    assert len(json.dumps(regions.standby.get("global-parameters", "warren_declared"))) > 2**17


@pytest.mark.soak
def test_3000_declared_queues_fail_over_with_their_messages(tmp_path):
    names = [f"queue.{number:04}" for number in range(3000)]
    with run_regions(tmp_path, prepare=prepare_as_deployed, east=1, west=1) as regions:
        east, west = regions.all
        for region in regions.all:
            load_job(region)
            queues = {name: {"type": "quorum"} for name in names}
            apply_stack(region, queues=queues, limits={"max_queues": 6000})
        with east.channel() as channel:
            channel.confirm_delivery()
            for name in names:
                channel.basic_publish("", name, name.encode())
        west.catch_up(east)
        regions.fail_over()
        with west.channel() as channel:
            assert [channel.basic_get(name)[2] for name in names] == list(map(str.encode, names))
