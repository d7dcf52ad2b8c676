"""What a vhost may declare depends on the release of RabbitMQ."""

import pytest

from tests.support.dev_values import dev_with_changes
from warren.components.settings import SettingsError, parse
from warren.components.settings.rules.unsafe import find_unsafe

SEGMENT = "stream-max-segment-size-bytes"


def parse_on(release: str, **vhost):
    values = dev_with_changes("topology/vhosts/more", vhost)
    values["broker"] |= {"image": f"rabbitmq:{release}", "version": release[:3]}
    return parse(values)


def list_refused(release: str, **vhost) -> list[str]:
    found = find_unsafe(parse_on(release, **vhost))
    return [str(loc[-1]) for loc, text in found if "RabbitMQ refuses" in text]


@pytest.mark.parametrize(
    ("release", "size", "is_refused"),
    [("4.3.7", 4095, False), ("4.3.8", 4095, True), ("4.3", 4095, True), ("4.4.2", 4096, False)],
)
def test_a_small_segment_is_refused_before_a_broker_does(release, size, is_refused):
    refused = list_refused(
        release,
        queues={"log": {"type": "stream", "arguments": {f"x-{SEGMENT}": size}}},
        policies={"p": {"pattern": "^x", "apply_to": "streams", "definition": {SEGMENT: size}}},
    )
    assert refused == ([f"x-{SEGMENT}", SEGMENT] if is_refused else [])


@pytest.mark.parametrize(
    ("release", "exchange", "key", "refused"),
    [
        ("4.4.2", "amq.topic", "#.a.#.b.#", ["routing_key"]),
        ("4.4.2", "amq.topic", "#.a#.#", []),
        ("4.4.2", "amq.direct", "#.a.#.b.#", []),
        ("4.3.4", "amq.topic", "#.a.#.b.#", []),
    ],
)
def test_a_third_hash_in_a_topic_binding_is_refused(release, exchange, key, refused):
    binding = {"exchange": exchange, "queue": "work", "routing_key": key}
    assert list_refused(release, queues={"work": {}}, bindings=[binding]) == refused


@pytest.mark.parametrize(
    "vhost",
    [
        {
            "queues": {
                "log": {"type": "stream", "arguments": {"x-stream-initial-offset": 2**62 - 1}}
            }
        },
        {"queues": {"work": {"arguments": {"x-member-placement-tag": "zone"}}}},
        {"policies": {"p": {"pattern": "^work", "definition": {"member-placement-tag": "zone"}}}},
        {
            "operator_policies": {
                "p": {"pattern": "^work", "definition": {"member-placement-tag": "a"}}
            }
        },
    ],
)
def test_a_key_of_4_4_is_refused_only_for_earlier_series(vhost):
    assert "more" in parse_on("4.4.2", **vhost).topology.vhosts
    with pytest.raises(SettingsError, match=r"needs RabbitMQ 4\.4"):
        parse_on("4.3.9", **vhost)


@pytest.mark.parametrize(("kind", "offset"), [("stream", 2**62), ("stream", -1), ("quorum", 1)])
def test_an_initial_offset_that_a_broker_refuses_is_an_error(kind, offset):
    queue = {"type": kind, "arguments": {"x-stream-initial-offset": offset}}
    with pytest.raises(SettingsError, match="x-stream-initial-offset"):
        parse_on("4.4.2", queues={"log": queue})
