"""Which RabbitMQ brokers get if the program names no series: a deployed cluster never moves by itself."""

import pytest

from tests.support.refactorings import EAST
from tests.unit.components.guards.failovers import FIRST, LOST, write_program
from tests.unit.components.guards.updates import Update, deploy
from warren.components.settings.keywords.validation import ArgumentError

OLD, NEW = ("4.3", "rabbitmq:4.3.9-management"), ("4.4", "rabbitmq:4.4.2-management")
DIGEST = f"example.com/rabbitmq@sha256:{'0' * 64}"
EARLIER_DEFAULT = 'image="rabbitmq:4.3-management"'
STANDBY = """dr = mq.Failover(primary="east", standby=["west"])
east = cluster("east", on("east"), failover=dr)
cluster("west", on("west"), failover=dr, authority=east.authority)
"""


def write_cluster(arguments: str) -> str:
    return f'east = cluster("east", on("east"), {arguments})\n'


def read_release(update: Update, name: str = "east") -> tuple[str, str]:
    inputs = update.find_inputs("StatefulSet", name)
    image = inputs["spec"]["template"]["spec"]["containers"][0]["image"]
    return inputs["metadata"]["annotations"]["warren.dev/rabbitmq-series"], image


@pytest.mark.parametrize(
    ("arguments", "release"),
    [
        ("", NEW),
        ('version="4.3"', OLD),
        ('image="lab.local/rabbitmq:4.3"', ("4.3", "lab.local/rabbitmq:4.3")),
        ('image="lab.local/rabbitmq:4.4"', ("4.4", "lab.local/rabbitmq:4.4")),
        (f'image="{DIGEST}"', ("4.3", DIGEST)),
    ],
)
def test_a_new_cluster_gets_the_defaults_that_fit_its_arguments(arguments, release):
    assert read_release(deploy(write_cluster(arguments))) == release


@pytest.mark.parametrize(
    ("before", "after", "release"),
    [
        (EARLIER_DEFAULT, "", OLD),
        (EARLIER_DEFAULT, 'version="4.4"', NEW),
        (EARLIER_DEFAULT, f'image="{NEW[1]}"', NEW),
        ("", f'image="{DIGEST}"', ("4.4", DIGEST)),
        ("", f'image=pulumi.Output.from_input("{NEW[1]}")', NEW),
    ],
)
def test_a_deployed_cluster_keeps_its_series_until_another_is_written(before, after, release):
    assert read_release(deploy(write_cluster(before), write_cluster(after))) == release


def test_the_tag_of_an_output_does_not_move_the_series_unchecked():
    late = write_cluster(f'image=pulumi.Output.from_input("{NEW[1]}")')
    with pytest.raises(Exception, match=r'write version: "4\.4"'):
        deploy(write_cluster(EARLIER_DEFAULT), late)


def test_a_deployed_series_without_a_default_image_asks_for_one():
    with pytest.raises(ArgumentError, match=r"image: missing; .* RabbitMQ 4\.2"):
        deploy(write_cluster('image="rabbitmq:4.2"'), EAST)


def test_a_stateful_set_that_has_left_the_state_comes_back_with_its_series():
    update = deploy(write_cluster(EARLIER_DEFAULT)).prepare_next()
    update.before = {urn: one for urn, one in update.before.items() if ":StatefulSet::" not in urn}
    assert read_release(update.run(EAST)) == OLD


def test_settings_that_a_program_has_parsed_itself_do_not_move_the_series():
    def write_estate(**broker):
        values = {
            "domain": "mq.example.com",
            "regions": {"east": {"cloud": "existing", "context": "east"}},
            "broker": {"service": {"allowed_sources": ["203.0.113.0/24"]}, **broker},
            "dr": {"primary": "east"},
        }
        return f"""
from warren.components.estate import EstateArgs, build_context
from warren.components.settings import parse
settings = parse({values!r})
mq.Estate("estate", EstateArgs(build_context(settings), settings))
"""

    before = write_estate(image="rabbitmq:4.3-management")
    with pytest.raises(ArgumentError, match=r'broker\.version: missing, .* write "4\.3"'):
        deploy(before, write_estate())
    assert read_release(deploy(before, write_estate(version="4.3"))) == OLD


def test_a_new_standby_gets_the_series_of_its_primary():
    assert read_release(deploy(write_cluster(EARLIER_DEFAULT), STANDBY), "west") == OLD


def test_a_lost_region_returns_with_its_series():
    roles = (LOST, LOST | {"lost": []})
    update = deploy(write_program(FIRST, version="4.3"), *map(write_program, roles))
    assert {read_release(update, name) for name in ("east", "west")} == {OLD}


def test_each_region_of_an_estate_keeps_its_own_series():
    program = """hosts = {"east": "192.0.2.1", "west": "192.0.2.2"}
mq.Estate(
    "shop",
    domain="mq.example.com",
    providers={key: provider(key) for key in hosts},
    regions={
        key: {"cloud": "existing", "advertise": {"host": host}, "broker": OWN.get(key, {})}
        for key, host in hosts.items()
    },
    broker={"service": {"allowed_sources": SOURCES}},
    dr={"primary": "east", "standby": ["west"]},
)"""
    update = deploy(f'OWN = {{"east": {{"version": "4.3"}}}}\n{program}', f"OWN = {{}}\n{program}")
    assert [read_release(update, f"shop-{name}") for name in ("east", "west")] == [OLD, NEW]


def test_a_renamed_estate_of_another_language_keeps_its_series():
    program = """from warren.components.regions.estate_settings import parse_estate_arguments
opts = on("east", aliases=[Alias(name="shop")] if NAME != "shop" else [])
arguments = {
    "domain": "mq.example.com",
    "regions": {"east": {"cloud": "existing", "advertise": {"host": "192.0.2.1"}}},
    "broker": {"service": {"allowed_sources": SOURCES}, **OWN},
    "dr": {"primary": "east"},
}
mq.Estate(NAME, parse_estate_arguments(NAME, arguments, opts), opts)"""
    first, renamed = 'NAME, OWN = "shop", {"version": "4.3"}', 'NAME, OWN = "store", {}'
    update = deploy(f"{first}\n{program}", f"{renamed}\n{program}")
    assert read_release(update, "shop-east") == OLD


def test_a_stack_file_keeps_its_series():
    program = "from warren.components.program import build\nbuild()"
    service = {"service": {"allowed_sources": ["10.0.0.0/8"]}}
    east = {"cloud": "existing", "context": "east", "advertise": {"host": "192.0.2.1"}}
    config = {
        "warren:domain": "mq.example.com",
        "warren:regions": {"east": east},
        "warren:dr": {"primary": "east"},
    }
    first = Update().run(program, config=config | {"warren:broker": service | {"version": "4.3"}})
    update = first.prepare_next().run(program, config=config | {"warren:broker": service})
    assert read_release(update) == OLD
