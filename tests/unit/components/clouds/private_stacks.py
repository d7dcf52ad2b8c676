"""What the tests of regions behind internal load balancers share."""

from tests.support.global_names import NAMING

INTERNAL = {
    "aws": {"service.beta.kubernetes.io/aws-load-balancer-internal": "true"},
    "azure": {"service.beta.kubernetes.io/azure-load-balancer-internal": "true"},
    "gcp": {"networking.gke.io/load-balancer-type": "Internal"},
}
WEST = {"primary": "west", "standby": ["east"], "epoch": 1}
EAST = {"primary": "east", "standby": ["west"], "epoch": 2}


def describe_zone(cloud):
    left_out = ("cloud", "checker_ranges", "health_check")
    return {key: value for key, value in NAMING[cloud].items() if key not in left_out}


def find_served_region(cloud, stack):
    """Returns the region that the service answers with, and asserts that no check decides it."""
    if cloud == "aws":
        assert {check.inputs.get("disabled") for check in stack.find("HealthCheck")} == {True}
        return stack.find_one("Record", "names-amqp-first").inputs["records"][0].split(".")[0]
    if cloud == "azure":
        endpoints = stack.find_one("Profile").inputs["endpoints"]
        assert {endpoint["alwaysServe"] for endpoint in endpoints} == {"Enabled"}
        return min(endpoints, key=lambda endpoint: endpoint["priority"])["name"]
    assert not stack.find("HealthCheck")
    records = {record.name: record.inputs["rrdatas"] for record in stack.find("RecordSet")}
    (served,) = (name for name in ("east", "west") if records[f"names-{name}"] == records["names"])
    return served
