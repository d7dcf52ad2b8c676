"""`warren import` makes a valid stack file of what describes a RabbitMQ elsewhere, and tells the rest."""

import json
import stat
import subprocess
from pathlib import Path

import pytest
import yaml

from tests.support.management import Broker
from tests.unit.warren.setup.importing.command import FILES, REGIONS, imported, run, told


def test_definitions_become_a_topology(tmp_path):
    settings, answer = imported(tmp_path, FILES / "definitions-3.13.json", *REGIONS)
    shop = settings.topology.vhosts["shop"]
    assert {name: queue.type for name, queue in shop.queues.items()} == {
        **dict.fromkeys(("orders", "archive", "urgent"), "quorum"),
        "log": "stream",
    }
    # Applications declare their queues with the arguments that they had.
    assert shop.queues["orders"].arguments == {"x-max-length": 5}
    assert shop.exchanges["orders"].alternate_exchange == "unrouted"
    assert [(item.exchange, item.queue, item.routing_key) for item in shop.bindings] == [
        ("orders", "orders", "eu.#"),
        ("unrouted", "archive", ""),
    ]
    assert shop.limits.max_connections == 100
    assert shop.operator_policies["longest"].definition == {
        "max-length": 1_000_000,
        "overflow": "drop-head",
    }
    assert settings.dr.shape == "active-passive"
    assert answer["imported"]["queues"] == 4


def test_no_message_is_dropped_after_redeliveries_that_a_classic_queue_allowed(tmp_path):
    shop = imported(tmp_path, FILES / "definitions-3.13.json")[0].topology.vhosts["shop"]
    # With a delivery limit it would not apply to classic queues.
    assert shop.policies["ttl"].definition == {"message-ttl": 60000}
    assert shop.policies["ttl (quorum)"].definition == {"message-ttl": 60000, "delivery-limit": -1}
    others = shop.policies["no-delivery-limit"]
    assert (others.apply_to, others.definition) == ("quorum_queues", {"delivery-limit": -1})
    assert shop.policies["ttl"].priority > others.priority


def test_users_keep_hashes_and_lose_rights_on_reserved_names(tmp_path):
    settings, answer = imported(tmp_path, FILES / "definitions-3.13.json")
    users = settings.topology.users
    assert set(users) == {"till", "report"}
    assert users["till"].password == "hashed"
    assert users["till"].permissions["shop"].write == "^(?!warren[.]|federation: ).*"
    assert users["till"].permissions["shop"].configure == "^$"
    assert users["till"].limits.max_connections == 50
    assert users["report"].password == "generated"
    secrets = Path(answer["passwords"])
    assert stat.S_IMODE(secrets.stat().st_mode) == 0o600
    assert "ZGEHNSxVfOcvGwJ3HcxZ8pXVjQSvTw1bc2cTpkJCXkb0fJr0" in secrets.read_text("utf-8")
    assert "ZGEHNSx" not in (tmp_path / "Pulumi.dev.yaml").read_text("utf-8") + json.dumps(answer)


def test_report_lists_omitted_and_changed_items_with_remedies(tmp_path):
    answer = imported(tmp_path, FILES / "definitions-3.13.json")[1]
    left, changed = told(answer, "left out"), told(answer, "changed")
    assert "mirrored" in left["policy 'ha' in vhost 'shop'"]
    assert {"user 'guest'", "user 'idle'"} <= left.keys()
    assert "x-max-priority" in changed["topology.vhosts.shop.queues.urgent"]
    text = (tmp_path / "Pulumi.dev.yaml").read_text("utf-8")
    assert "# stays a classic queue" in text


def test_balanced_leaders_stay_balanced(tmp_path):
    conf = tmp_path / "rabbitmq.conf"
    conf.write_text("queue_leader_locator = balanced\n")
    settings, _ = imported(tmp_path, conf)
    assert settings.regions["east"].broker.configuration.queue_leader_locator == "balanced"


def test_chart_operator_and_conf_files_are_merged(tmp_path):
    settings, answer = imported(
        tmp_path, FILES / "chart-values.yaml", FILES / "operator.yaml", FILES / "rabbitmq.conf"
    )
    broker = settings.regions["east"].broker
    assert (broker.replicas, broker.storage, broker.resources.memory) == (3, "50Gi", "2Gi")
    assert broker.placement.node_selector == {"disk": "ssd"}
    conf = broker.configuration
    assert (conf.consumer_timeout, conf.disk_free_limit, conf.heartbeat) == (3_600_000, "2G", 30)
    assert (conf.channel_max, conf.log_level) == (100, "warning")
    assert conf.queue_leader_locator == "client-local"
    assert conf.additional["tcp_listen_options.backlog"] == 128
    assert settings.regions["east"].storage_class.name == "fast"
    assert settings.topology.vhosts["shop"].queues["work"].type == "quorum"
    assert settings.topology.users["shop"].password == "given"
    left = told(answer, "left out")
    assert {
        "default_pass",
        "Secret 'tls'",
    } <= left.keys()
    assert "hunter2" not in json.dumps(answer)


def test_import_reads_from_a_running_rabbitmq(tmp_path):
    broker = Broker({"/api/definitions": json.loads((FILES / "definitions-3.13.json").read_text())})
    try:
        url = f"http://127.0.0.1:{broker.port}"
        arguments = (url, "--user", "root", "--cwd", tmp_path)
        code, text, _ = run(*arguments, WARREN_IMPORT_PASSWORD="secret")
        assert (code, "4 queues" in text) == (0, True), text
    finally:
        broker.close()


@pytest.mark.parametrize(
    ("name", "content", "said"),
    [
        ("cut.json", '{"queues": [{"name": "a"', "ends in the middle"),
        ("word.json", '{"queues": [{"name": "ord', "ends in the middle"),
        (
            "type.json",
            '{"queues": [{"name": "a", "durable": "no"}]}',
            "('a'): 'durable' is not true",
        ),
        ("name.json", '{"queues": [{}]}', "name.json: queues[0]: 'name' is missing"),
        ("half.json", '{"queues": [{"name": "\\ud800"}]}', "unpaired surrogate"),
        ("nul.json", '{"queues": [{"name": "a\\u0000"}]}', "contains NUL"),
        ("page.json", '<a href="login">', "nothing to import"),
        ("type.yaml", "auth: admin", "wrong type"),
        ("loop.yaml", "auth: &a [*a, *a]", "Remove its aliases"),
        ("tag.yaml", "auth:\n  password: !hunter2", "for the tag. Correct"),
        ("broken.json", '{"queues": [}', "line 1: invalid JSON"),
        ("quoted.json", '{"users": [{"password": "${logins["shop"]}"}]}', "is a template"),
        ("bare.json", '{"queues": ${jsonencode(queues)}}', "is a template"),
        ("for.json", '{"queues": [\n%{ for name in queues }\n]}', "is a template"),
        ("helm.json", '{"queues": {{ toJson .Values.queues }}}', "is a template"),
        ("comma.json", '{"users": [{"password": "${shop}",}]}', "line 1: invalid JSON"),
        ("other.json", '{"name": "warren"}', "nothing to import"),
        ("list.json", "[1, 2]", "nothing to import"),
        ("shape.json", '{"queues": {"a": 1}}', "'queues' is not a list"),
        ("empty.json", "", "is empty"),
        ("latin.json", '{"queues": "ä"}'.encode("latin-1"), "not UTF-8"),
        ("other.yaml", "name: warren\n", "nothing to import"),
        ("old.config", "% old\n[{rabbit, [{heartbeat, 60}]}].", "Erlang terms"),
        ("deep.json", "[" * 100_000, "nothing to import"),
        ("nested.json", f'{{"queues": {"[" * 3000}{"]" * 3000}}}', "more than 100 deep"),
        (
            "values.yaml",
            "loadDefinition: {enabled: true, existingSecret: d}\n"
            f"""extraSecrets: {{d: {{load_definition.json: '{{"queues": {"[" * 3000}{"]" * 3000}}}'}}}}""",
            "more than 100 deep",
        ),
    ],
    ids=lambda value: value if isinstance(value, str) and "." in value[:12] else "",
)
def test_a_file_with_nothing_to_import_is_refused_with_the_reason(name, content, said, tmp_path):
    data = content if isinstance(content, bytes) else content.encode()
    (tmp_path / name).write_bytes(data)
    code, text, error = run(tmp_path / name, "--cwd", tmp_path)
    assert code != 0
    assert said in f"{text}{error}"
    assert [item.name for item in tmp_path.iterdir()] == [name]


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16", "utf-16-le", "utf-32"])
def test_windows_encodings_are_read(encoding, tmp_path):
    text = (FILES / "definitions-3.13.json").read_text("utf-8").replace("\n", "\r\n")
    (tmp_path / "saved.json").write_text(text, encoding, newline="")
    assert imported(tmp_path, tmp_path / "saved.json")[1]["imported"]["queues"] == 4


def test_a_stack_that_exists_is_kept(tmp_path):
    (tmp_path / "Pulumi.dev.yaml").write_text("mine\n")
    code, text, _ = run(FILES / "rabbitmq.conf", "--cwd", tmp_path)
    assert (code, "--stack" in text) == (2, True)
    code, text, _ = run(FILES / "rabbitmq.conf", "--cwd", tmp_path, "--dry-run")
    assert (code, "warren:broker:" in text) == (0, True)
    assert (tmp_path / "Pulumi.dev.yaml").read_text() == "mine\n"


def test_secrets_are_only_in_a_file_that_git_ignores(tmp_path):
    project, conf = tmp_path / "project", tmp_path / "rabbitmq.conf"
    conf.write_text(
        "default_user = app\ndefault_pass = hunter2\nauth_backends.1 = ldap\n"
        "auth_ldap.dn_lookup_bind.password = hunter2\nstomp.default_pass = hunter2\n"
        "auth_http.user_path = https://app:hunter2@auth.example.com/user\n"
    )
    subprocess.run(["git", "init", "-q", project], check=True)
    (project / ".gitignore").write_text("mine\n")
    _, answer = imported(project, conf)
    assert "hunter2" not in json.dumps(answer)
    assert {"stomp.default_pass", "auth_http.user_path"} <= told(answer, "left out").keys()
    kept = Path(answer["passwords"]).read_text("utf-8")
    assert "WARREN_LOGIN_AUTH_LDAP_DN_LOOKUP_BIND_PASSWORD=hunter2" in kept
    found = subprocess.run(["git", "grep", "--untracked", "hunter2"], cwd=project, check=False)
    assert found.returncode == 1


def test_no_value_of_a_chart_is_dropped_in_silence(tmp_path):
    others = {"persistence": {"existingClaim": "a"}, "service": {"clusterIP": "b"}}
    values = {"replicaCount": "5", "extraSecrets": {"load": {"file": "{{ it }}"}}, **others}
    (tmp_path / "values.yaml").write_text(yaml.safe_dump(values))
    settings, answer = imported(tmp_path, tmp_path / "values.yaml")
    assert settings.broker.replicas == 5
    left = {"persistence.existingClaim", "service.clusterIP", "extraSecrets.load.file"}
    assert set(told(answer, "left out")) == left
