"""A backup has the messages that it selects, or is refused."""

import pytest

import warren.components as mq
from tests.support.dev_values import stack_with_shape
from tests.support.recorder import record
from tests.unit.components.settings.replicated import build_replicating_stack
from warren.components.settings import SettingsError, parse
from warren.components.settings.errors import format_findings
from warren.components.settings.rules.unsafe import find_unsafe

TO = {"to": {"volume": {"claim": "backups"}}}


def describe_refusal(values, **backup):
    return "".join(format_findings(find_unsafe(parse(values | {"backup": TO | backup}, "dev"))))


def test_stack_without_a_standby_is_refused_until_it_selects_no_queue():
    values = stack_with_shape() | {"dr": {"primary": "east"}}
    assert "write queues: null in backup" in describe_refusal(values)
    assert describe_refusal(values, queues=None) == ""


def test_cluster_without_a_standby_is_refused_until_it_selects_no_queue():
    def create(**backup):
        mq.RabbitMQCluster(
            "east", allowed_sources=["10.0.0.0/8"], backup=TO | backup, backup_password="a secret"
        )

    with pytest.raises(SettingsError, match=r"backup\.queues: .*`failover`.* queues: None"):
        record(create)
    assert record(lambda: create(queues=None)).find("CronJob")


def test_region_beside_the_primary_and_its_standby_has_to_be_named():
    values = build_replicating_stack()
    assert describe_refusal(values) == ""
    assert "write definitions_only: [] " in describe_refusal(values, definitions_only=["west"])
    values["regions"]["asia"] = values["regions"]["west"] | {"context": "asia"}
    assert "write definitions_only: [asia] " in describe_refusal(values)
    assert describe_refusal(values, definitions_only=["asia"]) == ""
