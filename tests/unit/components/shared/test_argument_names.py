"""A remedy names a program's arguments, not a stack file's keys."""

import pytest

from warren.components.shared.argument_names import Wording, name_key, use_wording


@pytest.mark.parametrize(
    ("declared_by", "names"),
    [
        (None, ["warren:dr.epoch", "broker.storage"]),
        ("Estate", ["dr.epoch", "broker.storage"]),
        ("RabbitMQCluster", ["Failover's epoch", "storage"]),
    ],
)
def test_a_key_is_named_as_its_reader_writes_it(declared_by, names):
    with use_wording(Wording(declared_by)):
        assert [name_key("warren:dr.epoch"), name_key("broker.storage")] == names


def test_only_whole_keys_at_the_start_of_a_path_are_renamed():
    with use_wording(Wording("RabbitMQCluster", {"backup.regions.east": "backup.to"})):
        assert name_key("backup.regions", "east", "s3") == "backup.to.s3"
        assert name_key("backup.regions", "eastern") == "backup.regions.eastern"
        assert name_key("topology.vhosts", "dr.east") == "topology.vhosts.dr.east"
