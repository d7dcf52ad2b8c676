"""What a stack with a standby registers."""

import functools
import json

from tests.support.dev_values import stack_with_shape
from tests.support.recorder import record
from warren.components.program import build
from warren.components.roles.replication_plugin import replication_plugin
from warren.components.settings import parse

CONFIG_MAP = "kubernetes:core/v1:ConfigMap"


@functools.cache
def stack():
    values = stack_with_shape()
    values["dr"]["replicate"] = "queues"
    return record(lambda: build(parse(values, "dev")))


def definitions(region):
    secret = stack().find_one("kubernetes:core/v1:Secret", f"{region}-definitions")
    return json.loads(secret.inputs["stringData"]["definitions.json"])


def test_brokers_compile_and_enable_the_plugin_that_the_image_check_has():
    plugin = replication_plugin()
    source = stack().find_one(CONFIG_MAP, f"east-plugin-{plugin.digest}").inputs
    assert source["data"] == plugin.files
    for kind, name in (("Job", "east-image-check"), ("StatefulSet", "east")):
        assert source["metadata"]["name"] in json.dumps(stack().find_one(kind, name).inputs["spec"])
    assert (
        "warren_replication]"
        in stack().find_one(CONFIG_MAP, "east-config").inputs["data"]["enabled_plugins"]
    )
    pod = (
        stack()
        .find_one("kubernetes:apps/v1:StatefulSet", "east")
        .inputs["spec"]["template"]["spec"]
    )
    assert [container["name"] for container in pod["initContainers"]] == ["cookie", "plugin"]


def test_replication_objects_stay_out_of_application_vhosts():
    document = definitions("east")
    ours = [
        item
        for section in ("queues", "exchanges")
        for item in document[section]
        if item["name"].startswith("warren.")
    ]
    assert {item["vhost"] for item in ours} == {"warren.replication"}
    assert [item["destination"] for item in document["bindings"] if item["vhost"] == "shop"] == [
        "orders.work"
    ]


def test_link_may_only_send_requests_and_read_the_role():
    rights = {
        item["user"]: (item["configure"], item["write"], item["read"])
        for item in definitions("east")["permissions"]
        if item["vhost"] == "warren.replication"
    }
    [link] = rights.keys() - {"admin", "monitoring"}
    assert rights[link] == ("^$", r"^(warren\.requests\.west)$", r"^(warren\.role\.to\.west)$")
