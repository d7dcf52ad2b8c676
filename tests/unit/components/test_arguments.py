"""Wrong arguments of the public components are refused by name, before anything is registered."""

import re

import pulumi
import pytest
from pulumi_kubernetes import Provider

import warren.components as mq
from tests.support.certificates import CA
from warren import testing
from warren.components import aws, coredns
from warren.components.estate import EstateArgs, build_context
from warren.components.settings import SettingsError, parse
from warren.components.shared.internals import get_internals

OPEN = {"allowed_sources": ["10.0.0.0/8"]}
later = pulumi.Output.from_input


def on(name):
    return pulumi.ResourceOptions(provider=Provider(name))


def make_pair(**arguments):
    ca = mq.CertificateAuthority("ca")
    east, west = (
        mq.RabbitMQCluster(name, authority=ca, opts=on(name), **(OPEN | arguments))
        for name in ("east", "west")
    )
    shop = mq.VirtualHost(
        "shop",
        clusters=[east, west],
        exchanges={"orders": {"type": "fanout"}},
        queues={"work": {}},
        users={"app": {"role": "consumer"}},
    )
    return east, west, shop


def copy_orders(name, source, target, vhost):
    ends = {"source_exchange": "orders", "destination_exchange": "orders"}
    mq.ShovelLink(name, source=source, target=target, vhost=vhost, mode="copy", **ends)


def make_estate(name="shop", **arguments):
    regions = {"east": {"cloud": "existing", "context": "east"}}
    given = {"domain": "mq.example.com", "regions": regions, "dr": {"primary": "east"}}
    return mq.Estate(name, broker={"service": OPEN}, **(given | arguments))


ALONE = {
    "RabbitMQCluster('east'): 1 error in the arguments.\n  replica: unknown argument; did you mean": (
        lambda: mq.RabbitMQCluster("east", replica=3)
    ),
    "  resources.memory: 'much' is not": lambda: mq.RabbitMQCluster(
        "east", resources={"memory": "much"}, **OPEN
    ),
    "  replicas: is an Output, but": lambda: mq.RabbitMQCluster("east", replicas=later(3), **OPEN),
    "  allowed_sources: empty, which would open": lambda: mq.RabbitMQCluster("east"),
    "  allowed_sources[0]: 'all' is not": lambda: mq.RabbitMQCluster(
        "east", allowed_sources=["all"]
    ),
    "  service.annotations.example.com/proxy-protocol: makes the load": lambda: mq.RabbitMQCluster(
        "east", service={"annotations": {"example.com/proxy-protocol": "true"}}, **OPEN
    ),
    "'East' is not a name of lower-case": lambda: mq.RabbitMQCluster("East", **OPEN),
    "  authority: should be a CertificateAuthority": lambda: mq.RabbitMQCluster(
        "east", authority="pem", **OPEN
    ),
    "  clusters: has no cluster": lambda: mq.VirtualHost("shop", clusters=[]),
    "  clusters[0]: is no cluster; write": lambda: mq.VirtualHost("shop", clusters=[later({})]),
    "  private_key: missing": lambda: mq.CertificateAuthority("ca", certificate=later(CA)),
    "  validity: '10' is not a duration": lambda: mq.CertificateAuthority("ca", validity="10"),
    "Estate('shop'): 1 error in the arguments.\n  dr.primary: ": lambda: make_estate(
        dr={"primary": "mars"}
    ),
    "  regions.east: has no cluster of its own": lambda: make_estate(
        regions={"east": {"cloud": "existing"}}
    ),
    "  domain: is an Output, but": lambda: make_estate(domain=later("mq.example.com")),
    "  prefixed: write true or false": lambda: make_estate(prefixed="perhaps"),
    "  passwords.app: missing; topology.users.app.password is 'given'": lambda: make_estate(
        topology={"users": {"app": {"role": "consumer", "password": "given"}}}
    ),
    "  passwords.app: is empty": lambda: make_estate(
        topology={"users": {"app": {"role": "consumer", "password": "given"}}},
        passwords={"app": ""},
    ),
    "  backup_password: is empty": lambda: make_estate(
        backup={"to": {"volume": {"claim": "backups"}}}, backup_password=""
    ),
    "  pods.annotations: is an Output, but a preview has to know the entries": lambda: (
        mq.RabbitMQCluster("east", pods={"annotations": later({})}, **OPEN)
    ),
    "  opts.provider: is an Output, but Pulumi needs": lambda: mq.RabbitMQCluster(
        "east", opts=pulumi.ResourceOptions(provider=later(None)), **OPEN
    ),
    "  opts.providers[0]: is an Output": lambda: aws.Cluster(
        "east", opts=pulumi.ResourceOptions(providers=[later(None)])
    ),
    "  providers.east: is an Output": lambda: make_estate(providers={"east": later(None)}),
    "  provider: is an Output": lambda: mq.ClusterReference("east", {}, provider=later(None)),
}


@pytest.mark.parametrize("message", ALONE, ids=lambda message: message.split("\n")[-1].strip()[:30])
def test_a_wrong_argument_is_named_before_anything_is_registered(message):
    def program():
        with pytest.raises(mq.ArgumentError, match=re.escape(message)):
            ALONE[message]()

    assert testing.run_program(program, preview=True).resources == []


WITH_CLUSTERS = {
    "  queues.q.type: ": lambda east, *_: mq.VirtualHost(
        "v", clusters=[east], queues={"q": {"type": "lazy"}}
    ),
    "  vhost: 'shop' is already declared in east": lambda east, *_: mq.VirtualHost(
        "v", vhost="shop", clusters=[east]
    ),
    "  users.app: is already declared in east": lambda east, *_: mq.VirtualHost(
        "v", clusters=[east], users={"app": {"role": "producer"}}
    ),
    "  users.boss.role: a user of role administrator is for the whole": lambda east, *_: (
        mq.VirtualHost("v", clusters=[east], users={"boss": {"role": "administrator"}})
    ),
    "  passwords.ap: nothing needs it": lambda east, *_: mq.VirtualHost(
        "v", clusters=[east], passwords={"ap": "x"}
    ),
    "  passwords.new: is empty": lambda east, *_: mq.VirtualHost(
        "v", clusters=[east], users={"new": {"role": "consumer"}}, passwords={"new": ""}
    ),
    "  users.new: a producer may publish only to declared exchanges": lambda east, *_: (
        mq.VirtualHost(
            "v", clusters=[east], queues={"work": {}}, users={"new": {"role": "producer"}}
        )
    ),
    "  namespace: the cluster 'east' has 'rabbitmq' in the": lambda east, *_: make_estate(
        regions={"east": {"cloud": "existing"}},
        providers={"east": get_internals(east).cloud.provider},
    ),
    "  user: ": lambda east, _, shop: shop.credentials("nobody", east),
    "  exchanges: '^none$' matches no exchange": lambda east, west, shop: mq.FederationLink(
        "f", source=east, target=west, vhost=shop, exchanges="^none$"
    ),
    "  source_queue: ": lambda east, west, shop: mq.ShovelLink(
        "s",
        source=east,
        target=west,
        vhost=shop,
        mode="move",
        source_queue="no",
        destination_queue="work",
    ),
    "  destination: write exactly one": lambda east, west, shop: mq.ShovelLink(
        "s", source=east, target=west, vhost=shop, mode="copy", source_exchange="orders"
    ),
    "  key_generation: ": lambda east, west, shop: mq.FederationLink(
        "f", source=east, target=west, vhost=shop, exchanges="orders", key_generation=0
    ),
    "  clusters[0]: the certificate of east would not have the names": lambda east, *_: coredns.Dns(
        "names", clusters=[east]
    ),
    "  receiver_secrets.oncall: missing": lambda east, *_: mq.Monitoring(
        "m", cluster=east, receivers=[{"name": "oncall", "kind": "pagerduty"}]
    ),
    "  namespace: the cluster 'east' has 'rabbitmq'": lambda east, *_: mq.RabbitMQCluster(
        "north", opts=pulumi.ResourceOptions(provider=get_internals(east).cloud.provider), **OPEN
    ),
}


def test_wrong_arguments_beside_clusters_are_named_before_anything_is_registered():
    def program():
        parts = make_pair()
        for message, call in WITH_CLUSTERS.items():
            with pytest.raises(mq.ArgumentError, match=re.escape(message)):
                call(*parts)

    alone = testing.run_program(make_pair, preview=True)
    assert len(testing.run_program(program, preview=True).resources) == len(alone.resources)


def test_two_estates_need_two_namespaces_in_one_context():
    def program():
        make_estate("shop")
        with pytest.raises(mq.ArgumentError, match="namespace: the estate 'shop' has 'rabbitmq'"):
            make_estate("store")
        make_estate("store", namespace="store")

    assert len(testing.run_program(program, preview=True).find("StatefulSet")) == 2


def make_user_with_empty_password(**arguments):
    east = mq.RabbitMQCluster("east", **OPEN, **arguments)
    users, passwords = {"app": {"role": "consumer"}}, {"app": pulumi.Output.secret("")}
    mq.VirtualHost("shop", clusters=[east], users=users, passwords=passwords)


def test_an_empty_password_is_refused_once_it_is_known():
    with pytest.raises(mq.ArgumentError, match=r"passwords\.app: is empty"):
        testing.run_program(make_user_with_empty_password)


def test_an_empty_password_only_warns_where_a_certificate_can_log_in(monkeypatch):
    warnings = []
    monkeypatch.setattr(pulumi.log, "warn", lambda text, *_: warnings.append(text))
    testing.run_program(lambda: make_user_with_empty_password(client_ca={"secret_name": "ours"}))
    assert [text for text in warnings if "passwords.app: is empty" in text]


def test_links_of_separate_components_that_loop_are_refused():
    def program():
        east, west, shop = make_pair()
        copy_orders("there", east, west, shop)
        copy_orders("back", west, east, shop)

    with pytest.raises(mq.ArgumentError, match=r"(?s)ShovelLink\('back'\).*loop"):
        testing.run_program(program, preview=True)


@pytest.mark.parametrize("wrap", [list, later], ids=["plain", "Output"])
def test_a_link_that_is_not_let_in_names_the_range_to_add(wrap):
    def program():
        east, west, shop = make_pair(egress=wrap(["192.0.2.7/32"]))
        copy_orders("there", east, west, shop)

    with pytest.raises(mq.ArgumentError, match=r"east does not let in 192\.0\.2\.7/32"):
        testing.run_program(program)


def test_clusters_with_different_cas_are_not_linked():
    def program():
        east, west = (mq.RabbitMQCluster(name, opts=on(name), **OPEN) for name in ("east", "west"))
        copy_orders("there", east, west, mq.VirtualHost("shop", clusters=[east, west]))

    with pytest.raises(mq.ArgumentError, match="have different CAs"):
        testing.run_program(program, preview=True)


@pytest.mark.parametrize(
    ("ranges", "message"), [([], "would open"), (["all"], "is not an address range")]
)
def test_a_rule_about_an_output_runs_when_its_value_is_known(ranges, message):
    with pytest.raises(mq.ArgumentError, match=message):
        testing.run_program(lambda: mq.RabbitMQCluster("east", allowed_sources=later(ranges)))


def test_outputs_give_the_same_resources_as_plain_values():
    def list_inputs(wrap):
        def program():
            mq.RabbitMQCluster(
                "east",
                allowed_sources=wrap(["10.0.0.0/8", "192.0.2.0/24"]),
                storage_class=wrap("fast"),
                advertise={"host": wrap("192.0.2.1")},
                service={"pods": [wrap("10.244.0.0/16")], "annotations": {"a": wrap("b")}},
                management={
                    "host": "m.example.com",
                    "tls_secret": "t",
                    "allowed_sources": wrap(["10.1.0.0/16"]),
                },
            )

        found = {
            (item.type, item.name): item.inputs for item in testing.run_program(program).resources
        }
        del found["kubernetes:apps/v1:StatefulSet", "east"]["metadata"][
            "annotations"
        ]  # names a plain class
        return found

    assert list_inputs(later) == list_inputs(lambda value: value)


def test_a_reference_that_is_something_else_is_refused():
    def program():
        mq.VirtualHost("team", clusters=[mq.ClusterReference("east", later({"host": "x"}))])

    with pytest.raises(mq.ArgumentError, match="is no cluster's reference"):
        testing.run_program(program)


def test_a_vhost_is_checked_against_the_brokers_of_another_stack():
    def program():
        east = mq.ClusterReference("east", mq.RabbitMQCluster("east", **OPEN).reference)
        mq.VirtualHost("team", clusters=[east], exchanges={"e": {"type": "x-random"}})

    with pytest.raises(mq.ArgumentError, match=r"exchanges\.e.*rabbitmq_random_exchange"):
        testing.run_program(program)


def test_a_ca_of_ones_own_signs_all_certificates():
    def program():
        make_estate(
            authority=mq.CertificateAuthority("ours", certificate=CA, private_key="our key")
        )

    stack = testing.run_program(program)
    server = stack.find_one("LocallySignedCert", "shop-east-server").inputs
    assert (server["caCertPem"], server["caPrivateKeyPem"]) == (CA, "our key")
    assert not stack.find("SelfSignedCert", "shop-ca")


VALUES = {
    "domain": "mq.example.com",
    "broker": {"service": OPEN},
    "regions": {name: {"cloud": "existing", "context": name} for name in ("east", "west")},
    "dr": {
        "primary": "east",
        "standby": ["west"],
        "shape": "active-passive",
        "replicate": "queues",
    },
    "topology": {"vhosts": {"shop": {"exchanges": {"orders": {"type": "fanout"}}}}},
}


def run_with_settings(settings):
    return testing.run_program(
        lambda: mq.Estate("estate", EstateArgs(build_context(settings), settings))
    )


def test_keywords_and_a_stack_file_give_the_same_resources():
    stacks = [
        run_with_settings(parse(VALUES)),
        testing.run_program(lambda: mq.Estate("estate", **VALUES)),
    ]
    parsed, keywords = (
        # The commands' record says whether a program or a stack file has the roles.
        {(x.type, x.name): x.name.endswith("-estate") or x.inputs for x in one.resources}
        for one in stacks
    )
    assert keywords == parsed


def test_parse_does_not_advise_quotes_for_an_output():
    def program():
        parse(VALUES | {"domain": later("mq.example.com")})

    with pytest.raises(SettingsError, match="is an Output, which `parse` does not take"):
        testing.run_program(program)
