"""A failover's update sends nothing that an API server refuses."""

from tests.support.projects import ignore_progress

ROLES = {"dr.primary": "west", "dr.standby": ["east"], "dr.epoch": 2, "dr.lost": ["east"]}


def test_a_failover_updates_the_zone_and_the_alerts_rules_in_place(deployed_stack):
    def read_config_maps():
        objects = deployed_stack.servers["west"].objects.values()
        return {one["metadata"]["name"]: one for one in objects if one["kind"] == "ConfigMap"}

    before = read_config_maps()
    deployed_stack.engine(ROLES).up(ignore_progress)
    updated = {
        name
        for name, one in read_config_maps().items()
        if name in before
        and one["metadata"]["uid"] == before[name]["metadata"]["uid"]
        and one["data"] != before[name]["data"]
    }
    assert updated >= {"coredns-zone", "warren-prometheus-1"}
