"""Files as people have them: of frameworks, charts and GitOps tools. Each gives its right values."""

import base64
import json

import pytest
import yaml

from tests.unit.warren.setup.importing.brought_files import VALUES, Import, manifest
from warren.errors import WarrenError
from warren.setup.importing.variables import is_variable


def flux(name="mq", chart="rabbitmq", **spec):
    spec |= {"chart": {"spec": {"chart": chart}}}
    return manifest("HelmRelease", name, "helm.toolkit.fluxcd.io/v2", spec=spec)


def argo(**helm):
    return manifest("Application", spec={"source": {"chart": "rabbitmq", "helm": helm}})


def test_nservicebus_report_covers_delivery_limit_and_management_api():
    report = Import("nservicebus-3.13.json").report
    assert "does not start with delivery-limit -1; for its queues, write 100000" in report
    assert "broker.service.management_api: true" in report


def test_no_delay_queue_of_nservicebus_loses_its_ttl():
    found = Import("nservicebus-delays.json")
    queues = found.vhosts["/"]["queues"]
    ttls = [queues[f"nsb.v2.delay-level-{n:02}"]["arguments"]["x-message-ttl"] for n in range(28)]
    assert ttls == [1000 * 2**n for n in range(28)]
    assert not found.left_out
    assert "needs the management API to start" in found.report


def test_a_consumer_timeout_of_a_leap_year_is_kept():
    assert Import("consumer-timeout.conf").broker["configuration"] == {
        "consumer_timeout": 31_622_400_000
    }


def test_max_message_size_of_3_13_is_kept_and_changed_defaults_are_reported():
    found = Import("large-messages-3.13.json")
    assert found.broker["configuration"]["max_message_size"] == 128 * 2**20
    for change in ("0.6 of the memory", "frame_max below 8192", "global QoS"):
        assert change in found.report


def test_report_lists_only_changed_defaults_that_are_not_overridden(write):
    newer = Import("celery-default.json")
    assert "max_message_size" not in newer.broker["configuration"]
    assert ("frame_max" in newer.report, "global QoS" in newer.report) == (False, True)
    own = Import("large-messages-3.13.json", write("max_message_size = 2048", name="a.conf"))
    assert own.broker["configuration"]["max_message_size"] == 2048
    tagged = Import(write({**VALUES, "image": {"tag": "3.12.13-debian-11-r2"}}))
    assert tagged.broker["configuration"]["max_message_size"] == 128 * 2**20
    assert "no file says which RabbitMQ" in Import(write(VALUES)).report


def test_default_operator_policies_name_their_setting():
    found = Import("default-policies.conf")
    assert len(found.left_out) == 4
    assert all("write operator_policies" in text for text in found.left_out.values())
    assert "topology.limits.vhosts" in found.report


def test_a_template_in_definitions_gets_the_charts_values():
    found = Import("bitnami-template-user.yaml")
    assert found.passwords == {"shop": "example"}
    assert [*found.users["shop"]["permissions"]] == ["orders"]
    assert "{{" not in found.text
    assert not found.left_out


def test_a_template_in_a_comment_drops_no_setting():
    found = Import("template-in-a-comment.yaml")
    assert found.broker["configuration"] == {"consumer_timeout": 7_200_000}
    assert not found.left_out


def test_only_the_lines_of_a_template_that_cant_be_rendered_are_left_out(write):
    template = """
        heartbeat = {{ .Values.beat }}
        {{- if .Values.auth.password }}
        channel_max = 7
        {{- else }}
        channel_max = 8
        {{- end }}
        {{- if semverCompare ">1" .Chart.Version }}
        net_ticktime = 9
        {{- end }}
        cluster_name = {{ .Release.Name }}
        {{ include "more" . }}
    """
    found = Import(write({**VALUES, "beat": 20, "configuration": template}))
    assert found.broker["configuration"] == {"heartbeat": 20, "channel_max": 7}
    assert {"net_ticktime", "cluster_name", "configuration, line 12"} <= found.left_out.keys()


@pytest.mark.parametrize(
    "variable",
    [
        "{{ .Values.other }}",
        "${RABBITMQ_PASSWORD}",
        "$RABBITMQ_PASSWORD",
        "<password>",
        "<path:secret/data/mq#password>",
        "ref+vault://secret/mq#/password",
        "#{Password}#",
        "vault:secret/data/mq#password",
        "ENC[AES256_GCM,data:abc=,type:str]",
    ],
)
def test_a_variable_becomes_no_name_and_no_password(write, variable):
    values = {"auth": {"username": "shop", "password": variable}}
    found = Import(write({**values, "persistence": {"storageClass": variable}}))
    assert ([*found.users], found.passwords) == (["shop"], {})
    assert found.left_out.keys() == {"the password of 'shop'", "persistence.storageClass"}
    named = {"users": [{"name": variable, "password": "a"}], "queues": [{"name": variable}]}
    found = Import(write(json.dumps(named), name="definitions.json"))
    assert (found.users, found.vhosts, len(found.left_out)) == ({}, {}, 2)


def test_a_variable_in_rabbitmq_conf_is_no_password(write):
    found = Import(write("default_user = shop\ndefault_pass = {{ mq_password }}", name="a.conf.j2"))
    assert ([*found.users], found.passwords) == (["shop"], {})


@pytest.mark.parametrize(
    "text", ["pa$$w{rd}", "^{username}-.*$", "^((a|b))$", "$SYS", "a<b>c", "#"]
)
def test_passwords_and_patterns_with_odd_signs_are_no_variables(text):
    assert not is_variable(text)


def test_values_of_cloudpirates_are_read():
    found = Import("cloudpirates-values.yaml")
    assert not found.left_out
    assert (found.broker["replicas"], found.broker["plugins"]) == (3, ["rabbitmq_mqtt"])
    configuration = found.broker["configuration"]
    assert configuration["consumer_timeout"] == 7_200_000
    assert configuration["vm_memory_high_watermark"] == 0.5
    management = found.values["regions"]["east"]["management"]
    assert (management["host"], management["ingress_class"]) == ("mq.example.com", "traefik")
    assert found.vhosts["shop"]["bindings"] == [
        {"exchange": "orders", "queue": "orders.work", "routing_key": "#"}
    ]
    assert found.passwords == {"shop": "example"}


def test_unloaded_chart_definitions_are_reported(write):
    found = Import(write({**VALUES, "definitions": {"queues": [{"name": "work"}]}}))
    assert (found.vhosts, [*found.left_out]) == (
        {"/": {}},
        ["definitions"],
    )


def test_unknown_chart_key_is_reported(write):
    found = Import(write({**VALUES, "novel": 1, "config": {"other": 1}}))
    assert found.left_out.keys() == {"novel", "config.other"}
    assert all(text.startswith("unknown") for text in found.left_out.values())


@pytest.mark.parametrize(
    ("file", "resources"),
    [("subchart-values.yaml", None), ("umbrella-values.yaml", {"memory": "4Gi"})],
)
def test_only_a_subcharts_values_become_the_brokers(file, resources):
    found = Import(file)
    assert (found.broker["replicas"], found.broker.get("resources")) == (3, resources)
    assert found.passwords == {"shop": "example"}


@pytest.mark.parametrize("rabbitmq", [{"host": "mq", "port": 5672}, {"enabled": False}])
def test_an_applications_own_values_are_not_the_brokers(write, rabbitmq):
    with pytest.raises(WarrenError, match="nothing to import"):
        Import(write({"replicaCount": 2, "rabbitmq": rabbitmq}))


def test_the_charts_defaults_apply(write):
    found = Import("bitnami-default-user.yaml")
    assert found.passwords == {"user": "example"}
    assert (found.broker["replicas"], found.broker["storage"]) == (1, "30Gi")
    found = Import(write(flux(chart="cloudpirates/rabbitmq", values={"auth": {"password": "a"}})))
    assert (found.passwords, found.broker["storage"]) == ({"imported-admin": "a"}, "8Gi")


def test_a_default_user_in_the_charts_configuration_replaces_the_charts(write):
    lines = "default_user = shop\ndefault_vhost = orders"
    found = Import(write({"auth": {"password": "example"}, "extraConfiguration": lines}))
    assert (found.passwords, [*found.vhosts]) == ({"shop": "example"}, ["orders"])


def test_an_overlay_is_merged_before_the_defaults_apply(write):
    found = Import(write(VALUES), write({"auth": {"password": "later"}}))
    assert (found.broker["replicas"], found.passwords) == (5, {"shop": "later"})


SET = [{"name": "auth.password", "value": "example"}]
PART = {"replicaCount": 5, "auth": {"username": "shop"}}


@pytest.mark.parametrize(
    "documents",
    [
        [flux(values=VALUES)],
        [flux("cache", "redis", values={"replicaCount": 7}), flux(values=VALUES)],
        [flux(chart="shop", values={"replicaCount": 7, "rabbitmq": VALUES})],
        [
            flux(
                valuesFrom=[
                    {
                        "kind": "Secret",
                        "name": "s",
                        "valuesKey": "p",
                        "targetPath": "auth.password",
                    },
                    {"kind": "ConfigMap", "name": "c"},
                ]
            ),
            manifest("ConfigMap", "c", data={"values.yaml": yaml.safe_dump(PART)}),
            manifest("Secret", "s", data={"p": base64.b64encode(b"example").decode()}),
        ],
        [argo(values=yaml.safe_dump(VALUES))],
        [argo(valuesObject=PART, parameters=SET)],
        [argo(valueFiles=["part.yaml"], parameters=SET)],
        [
            {
                "releases": [
                    {"name": "mq", "chart": "a/rabbitmq", "values": ["part.yaml"], "set": SET}
                ]
            }
        ],
        [{"helmCharts": [{"name": "rabbitmq", "valuesInline": VALUES}]}],
        [
            manifest(
                "HelmChart",
                version="helm.cattle.io/v1",
                spec={"chart": "rabbitmq", "valuesContent": yaml.safe_dump(VALUES)},
            )
        ],
        [{"backend": {"broker": {**VALUES, "extraPlugins": ""}}}],
    ],
)
def test_values_are_found_where_gitops_tools_put_them(write, documents):
    write(PART, name="part.yaml")
    found = Import(write(*documents))
    assert (found.broker["replicas"], found.passwords) == (5, {"shop": "example"})


def test_missing_values_and_a_second_rabbitmq_are_named(write):
    missing = flux(valuesFrom=[{"kind": "Secret", "name": "s"}], values=VALUES)
    found = Import(write(missing, flux("other", values={"replicaCount": 7})))
    assert found.broker["replicas"] == 5
    assert found.left_out.keys() == {"values of Secret 's'", "release 'other'"}


def test_an_unquoted_action_of_helmfile_is_a_variable(write):
    text = 'replicaCount: 3\nauth:\n  password: {{ requiredEnv "PASSWORD" | quote }}\n'
    found = Import(write(text, name="values.yaml.gotmpl"))
    assert (found.broker["replicas"], found.passwords) == (3, {})


def test_a_yaml_error_is_not_blamed_on_rabbitmq_conf():
    with pytest.raises(WarrenError, match="line 3: invalid YAML"):
        Import("yaml-error-with-configuration.yaml")


@pytest.mark.parametrize(
    ("name", "text", "cause"),
    [
        ("main.tf", 'resource "helm_release" "mq" {\n  chart = "rabbitmq"\n}\n', "Terraform"),
        ("values.yaml", "auth: {}\n{{- if .Values.a }}\nb: 1\n{{- end }}\n", "is a template"),
    ],
)
def test_a_file_of_another_tool_is_refused_with_its_cause(write, name, text, cause):
    with pytest.raises(WarrenError, match=cause):
        Import(write(text, name=name))


def test_other_files_among_the_operators_are_skipped_and_their_secrets_used(write):
    group, login = "rabbitmq.com/v1beta1", {"username": "shop", "password": "example"}
    rights = {"userReference": {"name": "mq"}, "permissions": {"read": ".*"}}
    chart = write({"name": "shop", "version": "1.0"})
    found = Import(
        write(manifest("Namespace")),
        write(manifest("User", version=group, spec={"importCredentialsSecret": {"name": "s"}})),
        write(manifest("Permission", version=group, spec=rights)),
        write(manifest("Secret", "s", stringData=login)),
        chart,
    )
    assert found.passwords == {"shop": "example"}
    assert found.left_out.keys() == {"Namespace 'mq'", str(chart)}
