"""`warren health` and its support bundle on real brokers."""

import base64
import json
import tarfile

from tests.lab.conftest import warren
from tests.lab.kube import delete_pod, region_cluster, run_in_broker
from tests.lab.waiting import poll_until
from tests.support.leaks import find_leaked_secrets
from warren.observe.health.brokers import CHECKS


def health(*arguments):
    done = warren("health", "--json", "--engine", "embedded", *arguments)
    assert done.stdout, done.stderr
    return done.returncode, json.loads(done.stdout)["regions"]


def findings(region):
    """Without the crashes that other tests have caused."""
    return [item for item in region["findings"] if item["check"] != "crash"]


def test_every_broker_passes_every_check(estate):
    def clean():
        code, regions = health()
        return not any(map(findings, regions)) and (code, regions)

    code, regions = poll_until(clean, health)
    assert code == any(region["findings"] for region in regions)
    assert [(item["brokers"], item["checks"], item["skipped"]) for item in regions] == [
        (3, 3 * len(CHECKS), [])
    ] * 2


def set_disk_limit(estate, size):
    """On a busy machine `rabbitmqctl` may lose its connection before it has done anything."""
    code = f"M = rabbit_disk_monitor, M:set_disk_free_limit({size}), M:get_disk_free_limit()."
    poll_until(
        lambda: str(size) in run_in_broker(estate, "west", "rabbitmqctl", "eval", code).split()
    )


def test_alarm_is_a_finding_and_blocks_a_load_test(estate):
    set_disk_limit(estate, 10**14)
    try:
        found = poll_until(lambda: findings(health("--region", "west")[1][0]))
        refused = warren("load", "--region", "west", "--engine", "embedded")
    finally:
        set_disk_limit(estate, 10**8)
    assert [(item["check"], item["subject"]) for item in found] == [("disk-alarm", "rabbitmq-0")]
    assert refused.returncode == 1
    assert "no load was started" in refused.stderr
    poll_until(lambda: not findings(health("--region", "west")[1][0]))


def secrets_of(estate):
    """Passwords, cookies, password hashes and private keys: the last by line, as text and as bytes."""
    found = {}
    for region in estate.outputs.regions:
        path = f"/api/v1/namespaces/{estate.outputs.namespace}/secrets"
        for item in region_cluster(estate, region).request("GET", path)["items"]:
            for key, encoded in item["data"].items():
                name, value = (
                    f"{region}/{item['metadata']['name']}/{key}",
                    base64.b64decode(encoded),
                )
                if key in ("password", ".erlang.cookie"):
                    found[name] = value
                elif b"PRIVATE KEY" in value:
                    for number, line in enumerate(value.splitlines()[1:-2]):
                        found[f"{name}/{number}"] = line
                        found[f"{name}/{number}/bytes"] = base64.b64decode(line)
                elif key == "definitions.json":
                    for user in json.loads(value)["users"]:
                        if text := user.get("password_hash") or user.get("password"):
                            found[f"{name}/{user['name']}"] = text.encode()
    return found


def test_the_bundle_has_no_secret_even_if_a_broker_logs_them(estate, tmp_path, request):
    # Its log goes with the pod: other tests look for secrets in all logs.
    request.addfinalizer(lambda: delete_pod(estate, "east", "rabbitmq-0", 60))
    secrets = secrets_of(estate)
    planted = {
        "east/rabbitmq-user-producer/password",
        "east/rabbitmq-cookie/.erlang.cookie",
        "east/rabbitmq-tls/tls.key/1",
    }
    values = ",".join(f'<<"{secrets[name].decode()}">>' for name in planted)
    forms = (
        'S, base64:encode(<<"u:", S/binary>>), '
        "binary:encode_hex(S), base64:encode(zlib:gzip(S)), <<0, S/binary>>"
    )
    logging = f'[logger:warning("planted ~s ~s ~s ~s ~p", [{forms}]) || S <- [{values}]].'
    run_in_broker(estate, "east", "rabbitmqctl", "eval", logging)
    pods = f"/api/v1/namespaces/{estate.outputs.namespace}/pods"
    log = f"{pods}/rabbitmq-0/log?container=rabbitmq&tailLines=200"
    poll_until(
        lambda: (
            planted
            <= set(
                find_leaked_secrets(
                    region_cluster(estate, "east").request_text("GET", log).encode(), secrets
                )
            )
        )
    )

    health("--support", str(tmp_path / "support.tar.gz"))

    with tarfile.open(tmp_path / "support.tar.gz") as archive:
        files = {item.name.partition("/")[2]: archive.extractfile(item).read() for item in archive}
    assert b"planted [secret]" in files["east/logs/rabbitmq-0.rabbitmq.log"]
    assert b"orders.work" in files["west/rabbitmq/definitions.json"]
    assert [
        text for text in json.loads(files["about.json"])["missing"] if "previous" not in text
    ] == []
    lines = dict.fromkeys(line for content in files.values() for line in content.splitlines())
    assert find_leaked_secrets(b"\n".join(lines), secrets) == []
