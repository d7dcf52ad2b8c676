"""Programs that declare the same vhost `shop`, by a `VirtualHost` or by the keys of a stack file."""

FORMS = ("components", "stack file")
SECRETS = {"components": "shop-east", "stack file": "east-definitions"}
"""The Secret with the vhost's definitions."""

_PROGRAMS = {
    "components": """
east = cluster("east", on("east"), plugins={plugins!r})
mq.VirtualHost("shop", clusters=[east], **{vhost!r})
""",
    "stack file": """
mq.Estate(
    "estate",
    domain="mq.example.com",
    providers=dict(east=provider("east")),
    regions=dict(east=dict(cloud="existing")),
    dr=dict(primary="east"),
    broker=dict(service=dict(allowed_sources=SOURCES), plugins={plugins!r}),
    topology=dict(vhosts=dict(shop={vhost!r}), users={{}}),
)
""",
}

LIMITED = {
    "exchanges": {"dead": {"type": "fanout"}},
    "queues": {
        "work": {"dead_letter_exchange": "dead", "max_length": 30},
        "parked": {},
        "log": {"type": "stream", "max_length_bytes": 10**6},
    },
    "bindings": [{"exchange": "dead", "queue": "parked"}],
}


def write_program(form, vhost):
    return _PROGRAMS[form].format(vhost=vhost, plugins=["rabbitmq_consistent_hash_exchange"])


def define_policy(definition, pattern=".*", **keys):
    return {"pattern": pattern, "definition": definition, **keys}


def add_catch_all(definition):
    return LIMITED | {"policies": {"all": define_policy(definition)}}


def define_ring(**weights):
    return {
        "exchanges": {"shards": {"type": "x-consistent-hash"}},
        "queues": {name: {} for name in weights},
        "bindings": [
            {"exchange": "shards", "queue": name, "routing_key": str(weight)}
            for name, weight in weights.items()
        ],
    }
