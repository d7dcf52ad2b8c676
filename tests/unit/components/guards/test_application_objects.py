"""The user's own objects in a lost cluster neither delay nor fail a failover."""

from dataclasses import replace

import pytest

from tests.unit.components.guards.failovers import (
    BACK,
    FIRST,
    LOST,
    ROLES,
    give_up_east,
    run_after,
    run_without_export,
    write_program,
)
from tests.unit.components.guards.updates import deploy
from warren.values import reveal_secrets

PLAIN = 'options["east"]'
PREPARED = "east.resource_options()"


def write_objects(options=PREPARED, text="first"):
    return f"""
kubernetes.core.v1.Namespace("orders", opts={options})
application = pulumi.ComponentResource("acme:index:Application", "worker", None, {options})
kubernetes.core.v1.Secret("login", string_data=dict(text={text!r}), opts=ResourceOptions(parent=application))
"""


def list_providers(update):
    objects = (item for item in update.registered.values() if item.type.startswith("kubernetes:"))
    return {item.provider.rpartition("::")[2] for item in objects}


def test_an_update_warns_of_objects_without_the_options_which_then_replace_nothing():
    plain = deploy(write_program(FIRST, write_objects(PLAIN)))
    (warning,) = (text for text in plain.warnings if "resource_options()" in text)
    assert "Namespace orders, Secret login" in warning
    prepared = plain.prepare_next().run(write_program(FIRST, write_objects()))
    assert prepared.list_changes() == set()
    assert list_providers(prepared) == {"east", "west"}
    assert "resource_options" not in str(prepared.warnings)


def test_an_object_that_comes_before_the_clusters_is_warned_of_once_it_is_deployed():
    early = 'kubernetes.core.v1.Namespace("early", opts=options["east"])\neast, west ='
    program = write_program(FIRST).replace("east, west =", early)
    assert "Namespace early" in str(deploy(program, program).warnings)
    assert "Namespace early" not in str(deploy(program, write_program(FIRST)).warnings)


def test_a_cluster_without_a_standby_gets_no_warning():
    program = 'options = dict(east=on("east"))\ncluster("east", options["east"])' + write_objects(
        PLAIN
    )
    assert "resource_options" not in str(deploy(program).warnings)


@pytest.mark.parametrize("deployed", [PLAIN, PREPARED], ids=["added in the failover", "deployed"])
def test_a_failover_does_not_reach_for_the_lost_cluster_and_its_return_applies_the_change(deployed):
    failover = deploy(
        write_program(FIRST, write_objects(deployed)),
        write_program(LOST, write_objects(text="new")),
    )
    assert failover.list_changes() == ROLES
    assert list_providers(failover) == {"east-while-lost", "west"}
    back = failover.prepare_next().run(write_program(BACK, write_objects(text="new")))
    assert "Secret login" in back.list_changes()
    assert list_providers(back) == {"east", "west"}


def test_an_object_that_is_new_in_a_lost_cluster_is_created_when_the_cluster_is_back():
    lost = write_program(LOST, write_objects())
    for update in (deploy(write_program(FIRST), lost), deploy(write_program(FIRST), lost, lost)):
        assert update.list_changes() <= ROLES
    back = deploy(write_program(FIRST), lost, write_program(BACK, write_objects()))
    assert back.list_changes() >= {"Namespace orders", "Secret login"}


def test_an_object_that_has_left_the_program_is_deleted_only_when_the_cluster_is_back():
    in_west = 'kubernetes.core.v1.Namespace("elsewhere", opts=west.resource_options())'
    failover = deploy(write_program(FIRST, write_objects()), write_program(LOST, in_west))
    assert failover.list_changes() == ROLES | {"Namespace elsewhere"}
    assert list_providers(failover) == {"east-while-lost", "west"}
    back = failover.prepare_next().run(write_program(BACK, in_west))
    assert back.list_changes() >= {"Namespace orders", "Secret login"}


def test_a_failover_does_not_delete_the_last_object_that_had_the_options():
    failover = deploy(write_program(FIRST, write_objects()), write_program(LOST))
    assert failover.list_changes() == ROLES
    assert list_providers(failover) == {"east-while-lost", "west"}
    back = failover.prepare_next().run(write_program(BACK))
    assert back.list_changes() >= {"Namespace orders", "Secret login"}


def test_objects_without_the_options_are_left_to_their_own_provider():
    failover = deploy(
        write_program(FIRST, write_objects(PLAIN)), write_program(LOST, write_objects(PLAIN, "new"))
    )
    assert "Secret login" in failover.list_changes()
    assert "east" in list_providers(failover)
    assert "resource_options()" in str(failover.warnings)


def test_a_child_with_another_clusters_provider_is_not_skipped():
    def write_child(text):
        return f"""
application = pulumi.ComponentResource("acme:index:Application", "worker", None, {PREPARED})
opts = ResourceOptions.merge(west.resource_options(), ResourceOptions(parent=application))
kubernetes.core.v1.Secret("login", string_data=dict(text={text!r}), opts=opts)
"""

    failover = deploy(
        write_program(FIRST, write_child("first")), write_program(LOST, write_child("new"))
    )
    assert failover.list_changes() == ROLES | {"Secret login"}


CHART = f"""
chart = kubernetes.helm.v4.Chart("db", chart="./db", values=dict(claims=["data"]), opts={PREPARED})
"""
NEIGHBOR = 'cluster("logs", options["east"], namespace="logs")\n'


def find_urn(update, name):
    (urn,) = (urn for urn in update.outputs if urn.endswith(f"::{name}"))
    return urn


def write_second_failover(roles):
    roles = repr(roles).replace("east", "east2").replace("west", "west2")
    return f"""
second = mq.Failover(**{roles})
for name, host in dict(east="192.0.2.7", west="192.0.2.8").items():
    mq.RabbitMQCluster(
        f"{{name}}2", domain="two.example.com", namespace="two", allowed_sources=SOURCES,
        advertise=dict(host=host), failover=second, authority=ca, opts=options[name],
    )
"""


@pytest.mark.parametrize(
    ("before", "after"),
    [("", ""), (NEIGHBOR, NEIGHBOR), (write_second_failover(FIRST), write_second_failover(LOST))],
    ids=["alone", "beside surviving brokers", "beside other lost brokers"],
)
def test_a_failover_keeps_the_claim_of_an_unedited_chart(before, after):
    failover = deploy(write_program(FIRST, before + CHART), write_program(LOST, after + CHART))
    claim = failover.registered[find_urn(failover, "db:data")]
    assert claim.provider.endswith("-while-lost")
    assert "PersistentVolumeClaim db:data" not in failover.list_changes()
    assert "resource_options" not in str(failover.warnings)


@pytest.mark.parametrize(
    ("prefix", "provider"),
    [("None", "east-while-lost"), ('"own"', "east-while-lost"), ("shop.name", "east")],
    ids=["default prefix", "own prefix", "prefix that is an Output"],
)
def test_a_failed_export_does_not_delete_the_claim_of_a_chart(prefix, provider):
    chart = CHART.replace("opts=", f"resource_prefix={prefix}, opts=")
    failover = run_without_export(deploy(write_program(FIRST, chart)), write_program(LOST, chart))
    (claim,) = (one for one in failover.registered.values() if one.name.endswith(":data"))
    assert claim.provider.endswith(f"::{provider}")


def test_a_provider_that_is_renamed_in_a_failover_does_not_lose_a_removed_object():
    renamed = 'kubernetes.Provider("first", opts=ResourceOptions(aliases=[Alias("east")]))'
    program = write_program(LOST, CHART).replace(
        'on("east")', f"ResourceOptions(provider={renamed})"
    )
    assert deploy(write_program(FIRST, CHART + write_objects()), program).list_changes() == ROLES


@pytest.mark.parametrize("is_new", [False, True], ids=["deployed", "new"])
def test_an_object_whose_parent_is_a_chart_keeps_its_urn_and_its_cluster(is_new):
    more = CHART + 'kubernetes.core.v1.Secret("extra", opts=ResourceOptions(parent=chart))'
    failover = deploy(write_program(FIRST, "" if is_new else more), write_program(LOST, more))
    assert failover.list_changes() == ROLES
    providers = [one.provider for one in failover.registered.values() if one.name == "extra"]
    assert all(provider.endswith("east-while-lost") for provider in providers)


@pytest.mark.parametrize(
    "parent",
    ["space", 'pulumi.ComponentResource("acme:index:Part", "part", None, inside)'],
    ids=["child", "grandchild"],
)
def test_a_deployed_object_keeps_its_urn_below_a_parent_that_is_left_out(parent):
    def write_objects_in(namespace):
        return f"""
space = kubernetes.core.v1.Namespace({namespace!r}, opts={PREPARED})
inside = ResourceOptions(parent=space)
kubernetes.core.v1.PersistentVolumeClaim("mine", opts=ResourceOptions(parent={parent}))
"""

    failover = deploy(
        write_program(FIRST, write_objects_in("old")), write_program(LOST, write_objects_in("new"))
    )
    assert failover.list_changes() == ROLES


def write_namesakes(order, live=("data",)):
    claims = {"Live": list(live), "Spare": ["data"]}
    return f"""
for kind in {order}:
    brokers = dict(Live=west, Spare=east)[kind]
    site = pulumi.ComponentResource(f"acme:index:{{kind}}", "site", None, brokers.resource_options())
    part = pulumi.ComponentResource("acme:index:Part", "part", None, ResourceOptions(parent=site))
    inside = ResourceOptions(parent=part)
    kubernetes.helm.v4.Chart("db", chart="./db", values=dict(claims={claims}[kind]), opts=inside)
"""


@pytest.mark.parametrize("order", [("Live", "Spare"), ("Spare", "Live")], ids="-".join)
@pytest.mark.parametrize("has_export", [True, False])
def test_a_chart_is_not_taken_for_its_namesake_in_another_cluster(has_export, order):
    more = write_namesakes(order)
    first, lost = write_program(FIRST, more), write_program(LOST, more)
    failover = deploy(first, lost) if has_export else run_without_export(deploy(first), lost)
    assert failover.list_changes() == ROLES
    claims = (one for one in failover.registered.values() if one.name == "db:data")
    providers = {"Live" in one.urn: one.provider.rpartition("::")[2] for one in claims}
    assert providers == {True: "west", False: "east-while-lost"}


def test_what_a_surviving_namesake_drops_does_not_move_to_the_lost_cluster():
    """The lost cluster's provider would later delete the object of the same name there."""
    order = ("Live", "Spare")
    failover = deploy(
        write_program(FIRST, write_namesakes(order)),
        write_program(LOST, write_namesakes(order, live=())),
    )
    (claim,) = (one for one in failover.registered.values() if one.name == "db:data")
    assert "Spare" in claim.urn


@pytest.mark.parametrize("prefix", ["None", '""', "shop.name"])
def test_a_chart_of_a_second_provider_that_gets_the_options_in_a_failover_keeps_its_claim(prefix):
    chart = CHART.replace("opts=", f"resource_prefix={prefix}, opts=")
    second = 'second = ResourceOptions(provider=kubernetes.Provider("apps"))'
    failover = deploy(
        write_program(FIRST, second + chart.replace(PREPARED, "second")),
        write_program(LOST, second + chart),
    )
    assert [one for one in failover.registered.values() if one.name.endswith("data")]


def test_the_objects_of_a_prepared_chart_without_a_prefix_get_no_warning():
    program = write_program(FIRST, CHART.replace("opts=", 'resource_prefix="", opts='))
    assert "resource_options" not in str(deploy(program, program).warnings)


def test_naming_the_clusters_provider_again_does_not_void_the_options():
    def write_secrets(text):
        return f"""
again = ResourceOptions(provider=options["east"].providers[0])
application = pulumi.ComponentResource("acme:index:Application", "worker", None, {PREPARED})
for name, opts in dict(child=ResourceOptions(parent=application), merged={PREPARED}).items():
    kubernetes.core.v1.Secret(name, string_data=dict(text={text!r}), opts=opts.merge(again))
"""

    failover = deploy(
        write_program(FIRST, write_secrets("first")), write_program(LOST, write_secrets("new"))
    )
    assert failover.list_changes() == ROLES
    assert list_providers(failover) == {"east-while-lost", "west"}


SERVICE = f"""
web = kubernetes.core.v1.Service(
    "web", metadata=dict(annotations=dict(team="shop")), spec=dict(ports=[dict(port=80)]),
    opts={PREPARED}.merge(ResourceOptions(parent=east)),
)
key = kubernetes.core.v1.Secret("key", data=dict(key="a2V5"), opts={PREPARED})
pulumi.export("plain", [web.spec.ports[0].port, web.metadata.annotations["team"]])
pulumi.export("secret", key.data["key"])
"""
RELEASE = f"""
keda = kubernetes.helm.v3.Release("keda", chart="./keda", namespace="keda", opts={PREPARED})
pulumi.export("namespace", keda.status.namespace)
"""


@pytest.mark.parametrize("more", [SERVICE, RELEASE], ids=["Service", "Release"])
def test_reading_an_output_of_a_new_object_does_not_crash_a_failover(more):
    assert deploy(write_program(FIRST), write_program(LOST, more)).list_changes() == ROLES


def test_an_object_of_a_region_that_is_given_up_keeps_its_outputs_and_its_secrets():
    first = deploy(write_program(FIRST, SERVICE))
    program = give_up_east(write_program(LOST, SERVICE))
    given_up = first.prepare_next().run(write_program(LOST, SERVICE)).prepare_next().run(program)
    assert first.exported["secret"] != reveal_secrets(first.exported["secret"])
    for update in (given_up, given_up.prepare_next().run(program)):
        assert update.external[find_urn(update, "web")]["id"] == "web-id"
        assert update.exported["plain"] == [80, "shop"]
        assert update.exported["secret"] == first.exported["secret"]


def test_an_unfinished_object_has_its_deployed_outputs_and_not_those_that_wait():
    more = f"""
login = kubernetes.core.v1.Secret("login", string_data=dict(text="first"), opts={PREPARED})
pulumi.export("text", login.string_data["text"])
"""
    first = deploy(write_program(FIRST, more))
    failed = [{"urn": find_urn(first, "login"), "initErrors": ["cancelled"]}]
    lost = run_after(first, write_program(LOST, more.replace("first", "new")), resources=failed)
    assert reveal_secrets(lost.exported["text"]) == "first"


def test_an_object_that_the_program_only_reads_keeps_its_outputs():
    more = f"""
web = kubernetes.core.v1.Service.get("web", "shop/web", opts={PREPARED})
pulumi.export("port", web.spec.apply(lambda spec: spec and spec.ports[0].port))
"""
    update = deploy(write_program(FIRST, more)).prepare_next()
    live = {"metadata": {"name": "web"}, "spec": {"ports": [{"port": 80}]}}
    update.before = update.before | dict.fromkeys(update.earlier_external, live)
    assert update.run(write_program(LOST, more)).exported["port"] == 80


def write_job(name, options=PREPARED):
    spec = {"template": {"spec": {"containers": [{"name": "migrate", "image": "migrate"}]}}}
    return f'kubernetes.batch.v1.Job("migrate", metadata=dict(name={name!r}), spec={spec}, opts={options})'


@pytest.mark.parametrize(
    "deployed", ["migrate-r7", "migrate-r7-r7"], ids=["as declared", "renamed by an earlier warren"]
)
def test_the_options_do_not_rename_a_job(deployed):
    update = deploy(
        write_program(FIRST, write_job(deployed, PLAIN)),
        write_program(FIRST, write_job("migrate-r7")),
    )
    assert update.list_changes() == set()


def test_a_job_that_was_unfinished_when_its_cluster_was_lost_is_adopted_under_its_name():
    first = deploy(write_program(FIRST, write_job("migrate")))
    urn = find_urn(first, "migrate")
    failed = [{"urn": urn, "initErrors": ["cancelled"]}]
    lost = run_after(first, write_program(LOST, write_job("migrate")), resources=failed)
    back = lost.prepare_next().run(write_program(BACK, write_job("migrate")))
    assert back.registered[urn].inputs["metadata"]["name"] == "migrate"
    assert "Adoption" in back.registered[urn].provider


def test_an_adopted_job_stays_in_the_namespace_that_its_provider_has_given_it():
    first = deploy(write_program(FIRST, write_job("migrate")))
    urn = find_urn(first, "migrate")
    defaulted = {**first.outputs[urn], "metadata": {"name": "migrate", "namespace": "apps"}}
    first = replace(first, outputs=first.outputs | {urn: defaulted})
    failed = [{"urn": urn, "initErrors": ["cancelled"]}]
    lost = run_after(first, write_program(LOST, write_job("migrate")), resources=failed)
    back = lost.prepare_next().run(write_program(BACK, write_job("migrate")))
    assert back.registered[urn].inputs["metadata"].get("namespace") == "apps"


def test_a_failover_sends_no_object_to_a_new_cluster_that_it_leaves_out():
    more = 'asia = cluster("asia", on("asia"), authority=ca)\n'
    more += (CHART + write_objects()).replace("east.", "asia.")
    lost = write_program(LOST, more)
    assert list_providers(deploy(write_program(FIRST), lost)) == {"east-while-lost", "west"}
    assert "Secret login" in deploy(write_program(FIRST), lost, lost).list_changes()
