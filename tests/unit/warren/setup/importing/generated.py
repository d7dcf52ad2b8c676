"""Strategies for the documents that an import reads, with keys that the samples lack."""

from hypothesis import strategies as st

from tests.unit.warren.setup.importing.brought_files import manifest

FLAG, COUNT = st.booleans(), st.integers(0, 3)
HASH = "A" * 48


def mapping(required=None, /, **optional):
    """Returns a strategy for mappings. A value is a strategy, a tuple of choices, or a constant."""

    def to_strategies(keys):
        return {
            key.replace("__", "-"): value
            if isinstance(value, st.SearchStrategy)
            else st.sampled_from(value if isinstance(value, tuple) else [value])
            for key, value in keys.items()
        }

    return st.fixed_dictionaries(to_strategies(required or {}), optional=to_strategies(optional))


def one(strategy):
    return strategy.map(lambda item: [item])


URI = st.builds(
    "{}://{}{}{}{}".format,
    st.sampled_from(["amqp", "amqps"]),
    st.sampled_from(["app:first@", "app:second@", "app:p%2Fq@", "other:first@", ""]),
    st.sampled_from(
        ["far.example", "far.example:5673", "far-example", "[2001:db8::1]", "localhost"]
    ),
    st.sampled_from(["", "/%2F", "/shop", "/theirs"]),
    st.sampled_from(["", "", "?heartbeat=5", "?frame_max=8192"]),
) | st.sampled_from(["amqp://", "amqp:///shop", "PARTNER_URI", "//far", "amqp://localhost:5673"])

SHOVEL = mapping(
    {"src-uri": URI, "src-queue": "work", "dest-uri": URI, "dest-exchange": ("events", "")},
    dest__exchange__key=("", "key"),
    src__protocol=("amqp091", "local"),
    src__prefetch__count=COUNT,
    prefetch__count=COUNT,
    reconnect__delay=COUNT,
    ack__mode=("on-confirm", "no-ack"),
    dest__add__forward__headers=FLAG,
    dest__predeclared=FLAG,
    dest__address="in",
    dest__queue__args={"x-queue-type": "quorum"},
    dest__properties={"subject": "a"},
)
UPSTREAM = mapping(
    {"uri": URI},
    exchange="theirs",
    max__hops=COUNT,
    expires=COUNT,
    message__ttl=COUNT,
    queue__type=("classic", "quorum"),
    trust__user__id=FLAG,
    bind__nowait=FLAG,
)
_MEMBERS = st.lists(mapping({"upstream": ("up", "gone")}, exchange="a", max__hops=2), max_size=2)
_LIMITS = mapping(max__connections=5, max__queues=6, max__channels=7)
_METADATA = mapping(description="a", protected_from_deletion=FLAG)
_IN_SHOP = {"vhost": "shop"}
_ARGUMENTS = mapping(
    x__queue__type=("classic", "quorum"),
    x__queue__mode="lazy",
    x__queue__master__locator="random",
    x__max__length=5,
)


def parameter(component, name, value):
    return mapping({**_IN_SHOP, "component": component, "name": name, "value": value})


DEFINITIONS = one(
    mapping(
        {
            "queues": one(
                mapping({**_IN_SHOP, "name": "work"}, arguments=_ARGUMENTS, durable=FLAG)
            ),
            "exchanges": [{**_IN_SHOP, "name": "events", "type": "topic"}],
            "parameters": st.lists(
                parameter("shovel", "move", SHOVEL)
                | parameter("federation-upstream", "up", UPSTREAM)
                | parameter("federation-upstream-set", "set", _MEMBERS)
                | parameter("vhost-limits", "limits", _LIMITS),
                max_size=3,
                unique_by=lambda item: item["name"],
            ),
        },
        vhosts=one(
            mapping(
                {"name": "shop"},
                limits=_LIMITS,
                metadata=_METADATA,
            )
        ),
        users=one(
            mapping(
                {"name": "app", "tags": ("monitoring", "monitoring,policymaker")},
                password="secret",
                password_hash=HASH,
                limits=_LIMITS,
            )
        ),
        permissions=[{**_IN_SHOP, "user": "app", "read": "^work$"}],
        topic_permissions=[{**_IN_SHOP, "user": "app", "exchange": "events", "write": "^a"}],
        global_parameters=[{"name": "cluster_name", "value": "old"}],
        policies=one(
            mapping(
                {
                    **_IN_SHOP,
                    "name": "federate",
                    "pattern": "^events$",
                    "definition": (
                        {"federation-upstream-set": "set"},
                        {"federation-upstream": "up"},
                    ),
                }
            )
        ),
    )
)

_VARIABLE = {"secretKeyRef": {"name": "s", "key": "k", "optional": True}}
_RESOURCES = mapping(
    requests=mapping(cpu="1", memory="1Gi", ephemeral__storage="1Gi"), limits=mapping(memory="2Gi")
)

CHART_VALUES = one(
    mapping(
        {"replicaCount": (1, 3)},
        auth=mapping(
            username="shop",
            password="secret",
            securePassword=FLAG,
            tls=mapping(enabled=FLAG, existingSecret="mine", failIfNoPeerCert=FLAG),
        ),
        persistence=mapping(enabled=FLAG, size="30Gi", storageClass="fast"),
        storageClass="slow",
        resources=_RESOURCES,
        memoryHighWatermark=mapping(enabled=FLAG, type="relative", value=0.5),
        ingress=mapping(
            enabled=FLAG, hostname="mq.example.com", path=("/", "/mq"), pathType="Exact"
        ),
        podSecurityContext=mapping(enabled=FLAG, fsGroup=1001),
        podAntiAffinityPreset=("soft", "hard"),
        extraContainerPorts=[{"name": "other", "containerPort": 7000}],
        extraEnvVars=[
            {
                "name": "A",
                "valueFrom": _VARIABLE,
            }
        ],
        loadDefinition=mapping(enabled=FLAG, file="/app/definitions.json"),
        usePasswordFiles=FLAG,
    )
)

_CLUSTER = mapping(
    replicas=(1, 3),
    resources=_RESOURCES,
    persistence=mapping(storage="20Gi", storageClassName="fast"),
    tls=mapping(secretName="mine", disableNonTLSListeners=FLAG),
    skipPostDeploySteps=FLAG,
    service=mapping(type="LoadBalancer", ipFamilyPolicy="SingleStack"),
)
_SPECS = {
    "RabbitmqCluster": _CLUSTER,
    "Vhost": mapping(
        {"name": "shop"}, tracing=FLAG, limits=mapping(queues=5), deletionPolicy="retain"
    ),
    "Queue": mapping({"name": "work", "durable": True}, type="quorum", deleteIfEmpty=FLAG),
}

OPERATOR_OBJECTS = st.tuples(
    *(
        spec.map(
            lambda given, kind=kind: manifest(kind, version="rabbitmq.com/v1beta1", spec=given)
        )
        for kind, spec in _SPECS.items()
    )
).map(list)
