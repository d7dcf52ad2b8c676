"""A component guards its own resources, and not those of another in the same program."""

import pulumi
import pulumi_aws
import pytest
from pulumi_kubernetes import Provider

import warren.components as mq
from tests.support.cloud_regions import region
from tests.support.recorder import record
from warren.components.estate import EstateArgs, build_context
from warren.components.guards import RefusedError
from warren.components.settings import parse
from warren.components.state import deployed as state
from warren.testing import run_program

SERVICE = {"allowed_sources": ["203.0.113.0/24"]}


@pytest.fixture
def update(monkeypatch):
    """Runs a program, and then another one on the state of the first."""

    def run(first, second):
        resources = record(first).by_urn()

        def list_types(item):
            parent = resources.get(item.parent)
            return [*(list_types(parent) if parent else ()), item.type]

        outputs = {
            f"urn:pulumi:test::warren::{'$'.join(list_types(item))}::{item.name}": item.inputs
            for item in resources.values()
        }
        monkeypatch.setattr(state, "read_state", lambda: state.DeployedState(outputs))
        # In an event loop of its own, since a refusal fails every resource that waits.
        return run_program(second, project="warren")

    return run


def make_clusters(**changes):
    for name in ("east", "east-2"):
        opts = pulumi.ResourceOptions(provider=Provider(name))
        class_ = pulumi.Output.from_input("fast")
        own = changes if name == "east-2" else {}
        mq.RabbitMQCluster(name, service=SERVICE, storage_class=class_, opts=opts, **own)


def make_estates(vhosts=("shop",), **dr):
    for name in ("estate", "second"):
        mq.Estate(
            name,
            domain="mq.example.com",
            broker={"service": SERVICE},
            regions={"east": {"cloud": "existing"}, "west": {"cloud": "existing"}},
            providers={key: Provider(f"{name}-{key}") for key in ("east", "west")},
            dr={"primary": "east", **dr},
            topology={
                "vhosts": {key: {} for key in (vhosts if name == "second" else ["own"])},
                "users": {},
            },
        )


@pytest.mark.parametrize("program", [make_clusters, make_estates])
def test_the_resources_of_a_second_component_are_no_loss(program, update):
    assert len(update(program, program).find("StatefulSet")) >= 2


def test_a_cluster_refuses_to_lose_brokers_and_names_its_own_argument(update):
    remedy = r"add this to RabbitMQCluster\('east-2'\) for one update:\n  accept_loss=\[\"brokers/east-2\"\]"
    with pytest.raises(RefusedError, match=remedy):
        update(make_clusters, lambda: make_clusters(replicas=1))


def test_a_cluster_accepts_the_loss_that_it_is_told_to(update):
    after = update(make_clusters, lambda: make_clusters(replicas=1, accept_loss=["brokers/east-2"]))
    assert after.find_one("StatefulSet", "east-2").inputs["spec"]["replicas"] == 1


def test_an_estate_needs_no_block_to_be_guarded(update):
    with pytest.raises(
        RefusedError, match=r"(?s)vhost 'shop' would be removed.*Estate\('second'\)"
    ):
        update(make_estates, lambda: make_estates(vhosts=()))


def test_a_region_on_the_callers_provider_can_be_lost(update):
    after = update(make_estates, lambda: make_estates(lost=["west"]))
    assert after.find_one("StatefulSet", "second-west").provider == "second-west-while-lost"


def make_released_estate(*, with_provider):
    given = {"domain": "mq.example.com", "broker": {"service": SERVICE}, "dr": {"primary": "here"}}
    settings = parse(given | {"regions": {"here": region("aws")}})
    providers = [pulumi_aws.Provider("mine")] if with_provider else None
    opts = pulumi.ResourceOptions(providers=providers)
    mq.Estate("estate", EstateArgs(build_context(settings), settings), opts)


def list_aws_providers(stack):
    return {item.provider for item in stack.resources if item.type.startswith("aws:")}


def test_a_provider_that_a_release_ignored_moves_nothing(update):
    assert list_aws_providers(run_program(lambda: make_released_estate(with_provider=True))) == {
        "mine"
    }
    after = update(
        lambda: make_released_estate(with_provider=False),
        lambda: make_released_estate(with_provider=True),
    )
    assert list_aws_providers(after) == {"here"}


def test_a_deployed_vhost_is_only_warned_of_a_producer_without_exchanges(update, monkeypatch):
    def make_vhost(**exchanges):
        east = mq.RabbitMQCluster("east", service=SERVICE)
        users = {"app": {"role": "producer"}}
        mq.VirtualHost("shop", clusters=[east], exchanges=exchanges, users=users)

    warnings = []
    monkeypatch.setattr(pulumi.log, "warn", lambda text, *_: warnings.append(text))
    update(lambda: make_vhost(orders={"type": "topic"}), make_vhost)
    assert [text for text in warnings if text.startswith("users.app: a producer may publish only")]
