"""Changes that must neither restart the brokers nor replace their StatefulSet."""

from tests.support.cloud_regions import region, values
from tests.support.recorder import record
from warren.components.estate import Estate, EstateArgs, build_context
from warren.components.settings import parse


def registered(broker, **more):
    settings = parse(values({"east": region("existing", context="east", broker=broker)}) | more)
    return record(lambda: Estate("estate", EstateArgs(build_context(settings), settings)) and None)


def test_maintenance_settings_do_not_change_the_pod_template() -> None:
    broker = {
        "replicas": 5,
        "storage": "50Gi",
        "cookie_generation": 2,
        "update_strategy": "OnDelete",
    }
    before, after = registered({}), registered(broker, tls={"server_generations": {"east": 2}})
    old, new = (found.find_one("StatefulSet", "east").inputs for found in (before, after))
    assert new["spec"]["template"] == old["spec"]["template"]
    assert new["metadata"]["annotations"] == {
        "pulumi.com/skipAwait": "true",
        "warren.dev/cookie-generation": "2",
        "warren.dev/rabbitmq-series": "4.4",
        "warren.dev/storage": "50Gi",
        "warren.dev/update-strategy": "OnDelete",
    }
    assert after.find_one("RandomPassword", "east-cookie").inputs["keepers"] == {"generation": "2"}
    keys = [{key.name for key in found.find("PrivateKey")} for found in (before, after)]
    assert keys[0] - keys[1] == {"east-server", "east-distribution"}
