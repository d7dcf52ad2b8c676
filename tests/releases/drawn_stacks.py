"""Draws the values of stack files with a primary and a standby. No rule chooses them, so many are invalid."""

from tests.brokers.changes.topologies import draw_objects, draw_vhost_values
from tests.brokers.oracle.dice import Dice
from tests.support.cloud_regions import CLOUDS, OPERATORS, region, values
from tests.support.global_names import NAMING, TOPOLOGY
from tests.unit.components.clouds.private_stacks import GLOBAL_ACCESS, INTERNAL, NETWORKS, PLACES

ROLES = {"primary": "east", "standby": ["west"], "shape": "active-passive", "replicate": "queues"}
PLUGINS = ["rabbitmq_consistent_hash_exchange", "rabbitmq_random_exchange"]
PLUGINS += ["rabbitmq_recent_history_exchange", "rabbitmq_sharding"]

_SCHEME = "service.beta.kubernetes.io/aws-load-balancer-scheme"
_SUBNETS = ["subnet-00000010", "subnet-00000020", "subnet-00000030"]


def draw_topology_stack(seed):
    """Returns a stack with the vhost `shop`, whose policies may have the same priority."""
    dice = Dice(seed)
    vhost = draw_vhost_values(dice, draw_objects(dice))
    for policy in (*vhost["policies"].values(), *vhost["operator_policies"].values()):
        policy["priority"] = dice.pick_one(0, 0, policy["priority"])
    regions = {name: region("existing", context=name) for name in NETWORKS}
    stack = values(regions, dr=ROLES, topology={"vhosts": {"shop": vhost}, "users": {}})
    stack["broker"]["plugins"] = PLUGINS
    return stack


def draw_network_stack(seed):
    """Returns a stack whose load balancers ask to be internal, in ways that may not work."""
    dice = Dice(seed)
    cloud = dice.choice(CLOUDS)
    regions = {name: _draw_region(dice, cloud, name) for name in NETWORKS}
    stack = values(regions, dr=ROLES, topology=TOPOLOGY)
    stack["broker"]["service"] |= _draw_service(dice, cloud)
    zone = NAMING[cloud]
    zones = [zone, {key: zone[key] for key in zone.keys() - {"checker_ranges", "health_check"}}]
    zones.append({"cloud": "coredns", "service": {"annotations": _draw_annotations(dice, cloud)}})
    return stack | dice.pick_items({"naming": dice.choice(zones)})


def _draw_annotations(dice, cloud):
    ((key, value),) = INTERNAL[cloud].items()
    if cloud == "aws" and dice.is_hit():
        key, value = _SCHEME, "internal"
    return {key: dice.pick_one(value, value, value.upper())}


def _draw_service(dice, cloud):
    service = {"annotations": _draw_annotations(dice, cloud) if dice.is_hit(0.85) else {}}
    if cloud == "aws":  # near the quota of a security group
        count = dice.randint(1, 30)
        return service | {"allowed_sources": [f"10.99.{2 * n}.0/24" for n in range(count)]}
    if cloud == "gcp":
        service["annotations"] |= dice.pick_items(GLOBAL_ACCESS)
        internal = {"load_balancer_class": "networking.gke.io/l4-regional-internal"}
        return service | dice.pick_items(internal, 0.3)
    return service


def _draw_region(dice, cloud, name):
    cidr = NETWORKS[name]
    host = dice.pick_one(cidr.replace("0/16", "9"), f"{name}.corp.example", "192.0.2.9")
    advertise = dice.pick_items({"advertise": {"host": host}}, 0.7)
    egress = [dice.pick_one(OPERATORS, cidr)]
    if dice.is_hit(0.15):
        return region("existing", context=name, egress=egress, **advertise)
    existing = {
        "aws": {"vpc": "vpc-0a1b2c30", "private_subnets": _SUBNETS},
        "azure": {"resource_group": "network", "virtual_network": name, "subnets": ["mq"]},
        "gcp": {
            "vpc": "shared",
            "subnet": "mq",
            "pods_range": "pods",
            "pods_cidr": cidr.replace("0.0.0/16", "1.0.0/20"),
        },
    }[cloud] | {"cidr": cidr, "egress": egress}
    network = dice.pick_one({"cidr": cidr}, {"existing": existing})
    return region(cloud, **PLACES[cloud][name], **advertise) | {"network": network}
