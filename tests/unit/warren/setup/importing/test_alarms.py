"""An imported alarm fires where it did in the old brokers."""

import pytest

from tests.unit.warren.setup.importing.brought_files import VALUES, Import, manifest
from warren.components.settings import parse
from warren.components.settings.models.broker.resources import memory_for_rabbitmq

GIB = 2**30
LIMITS = {"resources": {"limits": {"memory": "5Gi"}}}


def find_memory_alarm(found):
    broker = parse(found.values).broker
    usable = memory_for_rabbitmq(broker.resources.memory)
    return pytest.approx(broker.configuration.vm_memory_high_watermark * usable, rel=0.002)


def describe_cluster(conf):
    spec = LIMITS | {"rabbitmq": {"additionalConfig": conf}}
    return manifest("RabbitmqCluster", version="rabbitmq.com/v1beta1", spec=spec)


def test_absolute_watermark_of_a_chart_stays():
    assert find_memory_alarm(Import("memory-absolute.yaml")) == 2500 * 10**6


def test_relative_watermark_of_a_chart_is_of_the_whole_limit(write):
    watermark = {"memoryHighWatermark": {"enabled": True, "type": "relative", "value": 0.4}}
    assert find_memory_alarm(Import(write(VALUES | LIMITS | watermark))) == 2 * GIB


@pytest.mark.parametrize(
    ("conf", "alarm"),
    [
        ("vm_memory_high_watermark.relative = 0.5", 2 * GIB),
        ("vm_memory_high_watermark.absolute = 3GiB", 3 * GIB),
        (
            "vm_memory_high_watermark.absolute = 3GiB\nvm_memory_high_watermark.relative = 0.1",
            3 * GIB,
        ),
        (
            "total_memory_available_override_value = 2GiB\nvm_memory_high_watermark.relative = 0.5",
            GIB,
        ),
    ],
)
def test_watermark_under_the_operator_stays(write, conf, alarm):
    assert find_memory_alarm(Import(write(describe_cluster(conf)))) == alarm


def test_total_memory_of_a_rabbitmq_conf_sizes_the_pod(write):
    conf = "total_memory_available_override_value = 16GiB\nvm_memory_high_watermark.relative = 0.5"
    assert find_memory_alarm(Import(write(conf, name="a.conf"))) == 8 * GIB


def test_watermark_beyond_the_headroom_is_lowered_and_reported(write):
    found = Import(write(describe_cluster("vm_memory_high_watermark.absolute = 4GiB")))
    assert found.broker["configuration"]["vm_memory_high_watermark"] == 0.9
    assert "fires earlier, at 3686 MiB" in found.report


def test_relative_disk_limit_that_the_operator_overrules_is_left_out():
    found = Import("disk-relative.yaml")
    broker = parse(found.values).broker
    assert (broker.configuration.disk_free_limit, broker.storage) == ("2G", "10Gi")
    assert "operator's disk_free_limit.absolute" in found.left_out["disk_free_limit.relative"]
