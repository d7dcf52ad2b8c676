"""The commands find, check and promote the clusters of a program of the user's own, which exports nothing."""

from __future__ import annotations

import base64
import json
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from typer.testing import CliRunner, Result

from tests.support.paths import ROOT
from tests.unit.warren.observe.status import documents
from tests.unit.warren.observe.status.regions import BROKERS, SECRETS, Estate, estate
from tests.unit.warren.recover.estate import KNOWN
from tests.unit.warren.recover.fake_stack import fake_stack
from warren import testing
from warren.cli.app import app
from warren.clients.stack.records import Record, group_records, merge_records
from warren.components.shared.engine_protocol import LOST_CONTEXT
from warren.components.shared.stack_outputs import (
    OUTPUTS_KEY,
    OUTPUTS_SECRET,
    StackOutputs,
    encode_outputs_copy,
    serialize_outputs,
)
from warren.errors import WarrenError
from warren.observe.status.drift import list_internal_exchanges
from warren.plan.state import StateEntry
from warren.project.procedure import Procedure
from warren.recover.promotion import failover
from warren.values import mark_secret

__all__ = ["estate", "fake_stack"]

SECRET, PROVIDER = "kubernetes:core/v1:Secret", "pulumi:providers:kubernetes"
PASSWORD = "random:index/randomPassword:RandomPassword"
CONTEXTS = "--context east=of-east --context west=of-west"


def make_entry(
    type_: str, name: str, inputs: Any, provider: str = "", **outputs: Any
) -> StateEntry:
    return StateEntry(name, type_, name, "", True, name, inputs, outputs, provider)


def run(command: str, directory: Path) -> Result:
    return CliRunner().invoke(app, [*command.split(), "--cwd", str(directory)])


def read_status(directory: Path, options: str = "") -> dict[str, Any]:
    result = run(f"status --json {options}", directory)
    assert not isinstance(result.exception, Exception), result.exception
    return json.loads(result.stdout) | {"code": result.exit_code}


@pytest.fixture
def state(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> list[StateEntry]:
    """The state of a project whose program must never run, and whose only stack is `live`."""
    entries: list[StateEntry] = []
    (tmp_path / "own").mkdir()
    (tmp_path / "own" / "Pulumi.yaml").write_text("name: orders\nruntime: python\n")
    (tmp_path / "own" / "Pulumi.live.yaml").write_text("config: {}\n")
    (tmp_path / "own" / "__main__.py").write_text("raise SystemExit('it ran')\n")

    def select_engine(project: Any, _choice: str) -> Any:
        return SimpleNamespace(read_resources=lambda: entries if project.stack == "live" else [])

    for module in ("discovery", "outputs"):
        monkeypatch.setattr(f"warren.deploy.{module}.select_engine", select_engine)
    monkeypatch.setenv("KUBECONFIG", str(tmp_path / "no-kubeconfig"))
    return entries


@pytest.fixture(scope="module")
def example_stack() -> Any:
    program = ROOT / "examples" / "own-program" / "__main__.py"
    return testing.run_program(program, config={"project:image": "worker"})


@pytest.fixture
def clusters(
    example_stack: Any,
    estate: Estate,
    state: list[StateEntry],
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
) -> Estate:
    """The example's two clusters, which have all that the program has registered."""
    files = []
    for name, region in estate.regions.items():
        file = tmp_path / f"{name}.kubeconfig"
        file.write_text(region.kubeconfig().replace('"test"', f'"of-{name}"'))
        files.append(str(file))
        state.append(make_entry(PROVIDER, name, {"context": f"of-{name}"}))
        declared: list[Any] = []
        for secret in example_stack.resources:
            if secret.type != SECRET or secret.provider != name:
                continue
            inputs = secret.inputs
            state.append(make_entry(SECRET, secret.name, inputs, name))
            texts = inputs.get("stringData", {})
            data = {key: base64.b64encode(text.encode()).decode() for key, text in texts.items()}
            metadata = inputs["metadata"]
            region.objects[f"{SECRETS}/{metadata.get('name', secret.name)}"] = {
                "metadata": metadata,
                "data": data,
            }
            declared += [json.loads(texts[key]) for key in texts if key == "definitions.json"]
        hold_definitions(region, declared)
    passwords = ("another", read_workers_settings(example_stack)["password"])
    state += [make_entry(PASSWORD, password, {}, result=password) for password in passwords]
    monkeypatch.setenv("KUBECONFIG", ":".join(files))
    return estate


def read_workers_settings(example_stack: Any) -> dict[str, Any]:
    """Returns what `VirtualHost.credentials` has given the example's worker."""
    given = [secret.inputs.get("stringData", {}) for secret in example_stack.find(SECRET)]
    return next(json.loads(one["client.json"]) for one in given if "client.json" in one)


def hold_definitions(region: Any, declared: list[Any]) -> None:
    """Has a region's brokers report the documents' objects, and their links as running."""
    sections = {key for document in declared for key in document} - {"owner", "revision"}
    whole = {key: [x for document in declared for x in document.get(key, ())] for key in sections}
    region.set("/api/definitions", documents.held(whole) | {"users": whole["users"]})
    for item in list_internal_exchanges(whole):
        region.set(f"/api/exchanges/{item['vhost']}/{item['name']}", item)
    probes = [x for document in declared for x in document.get("owner", {}).get("awaited", ())]
    for path in {probe["path"] for probe in probes}:
        region.set(
            path, [x["match"] | {x["field"]: x["good"]} for x in probes if x["path"] == path]
        )


@pytest.mark.parametrize(("folder", "options"), [("own", ""), ("", CONTEXTS), ("own", CONTEXTS)])
def test_status_covers_all_clusters_and_link_objects(clusters, tmp_path, folder, options):
    status = read_status(tmp_path / folder, options)
    problems = {name: region["problems"] for name, region in status["regions"].items()}
    assert problems == {"east": [], "west": []}
    links = {(link["kind"], link["from"], link["to"], link["state"]) for link in status["links"]}
    assert links == {
        ("federation", "east", "west", "running"),
        ("shovel", "west", "east", "running"),
    }
    assert (status["verdict"], status["code"], len(status["parts"])) == ("healthy", 0, 2)
    assert "west: HEALTHY" in run(f"status {options}", tmp_path / folder).stdout


def test_a_stopped_link_object_and_an_owners_missing_queue_are_problems(clusters, tmp_path):
    clusters.west.set("/api/federation-links", [])
    live = clusters.east.brokers["rabbitmq-0"].answers["/api/definitions"]
    live["queues"] = [queue for queue in live["queues"] if queue["name"] != "orders.work"]
    status = read_status(tmp_path / "own")
    assert status["verdict"] == "degraded"
    assert {link["kind"]: link["state"] for link in status["links"]}["federation"] == "missing"
    (problem,) = status["regions"]["east"]["problems"]
    assert "vhost/shop: queue orders.work in vhost shop is missing" in problem
    assert "warren up --stack live" in problem


@pytest.mark.parametrize("lack", ["context", 401, 403])
def test_a_cluster_without_access_is_unknown_and_not_down(clusters, state, tmp_path, lack):
    if lack == "context":
        state[0].inputs["context"] = "of-a-colleague"
    else:
        clusters.east.refused["/version" if lack == 401 else BROKERS] = lack
    status = read_status(tmp_path / "own")
    assert (status["verdict"], status["code"]) == ("unknown", 2)
    east = status["regions"]["east"]
    assert east["trouble"]["kind"] == "access"
    remedy = {"context": "--context east=CONTEXT", 401: "Log in again", 403: "Grant the permission"}
    assert remedy[lack] in east["problems"][0]


def test_health_without_access_is_unknown_and_not_down(clusters, tmp_path):
    clusters.east.refused["/version"] = 401
    result = run("health --region east --json", tmp_path / "own")
    assert (json.loads(result.stdout)["verdict"], result.exit_code) == ("unknown", 2)


def test_health_of_a_region_whose_api_fails_is_down(clusters, tmp_path):
    clusters.east.refused["/version"] = 503
    result = run("health --region east --json", tmp_path / "own")
    health = json.loads(result.stdout)
    assert (health["verdict"], result.exit_code) == ("down", 3)
    assert [item["check"] for item in health["regions"][0]["findings"]] == ["kubernetes-api"]


def test_client_refuses_a_user_that_no_cluster_has(clusters, tmp_path):
    result = run("client --user nobody --region west", tmp_path / "own")
    assert "no application user 'nobody'" in str(result.exception)


def test_a_namespace_needs_no_right_in_the_whole_cluster(clusters, tmp_path):
    for region in clusters.regions.values():
        region.refused["/api/v1/secrets"] = 500
    assert read_status(tmp_path, f"{CONTEXTS} --namespace rabbitmq")["verdict"] == "healthy"


def test_a_context_that_cannot_be_read_is_not_left_out_silently(clusters, tmp_path):
    status = read_status(tmp_path, "--context east=of-east --context west=mistyped")
    assert status["verdict"] == "degraded"
    assert "Correct --context west=mistyped" in status["problems"][0]


def test_named_context_keeps_the_remedy_for_its_proxy(tmp_path):
    cluster = {"server": "https://127.0.0.1:1", "proxy-url": "socks5://127.0.0.1:1"}
    config = {
        "clusters": [{"name": "east", "cluster": cluster}],
        "contexts": [{"name": "east", "context": {"cluster": "east"}}],
    }
    (file := tmp_path / "socks").write_text(json.dumps(config))
    result = run(f"status --context east=east --kubeconfig {file}", tmp_path)
    assert "Name an HTTP proxy in proxy-url" in str(result.exception)


def test_a_cluster_without_a_record_names_the_option_or_the_update(clusters, state, tmp_path):
    del clusters.east.objects[f"{SECRETS}/{OUTPUTS_SECRET}"]
    assert "Correct --context" in str(run("status --context east=of-east", tmp_path).exception)
    state[:] = [entry for entry in state if entry.type != SECRET]
    assert "pulumi up --stack live" in str(run("status", tmp_path / "own").exception)


def test_client_has_a_vhosts_user_with_the_password_from_the_state(
    clusters, example_stack, tmp_path
):
    command = "client --user worker --region west --json"
    document = json.loads(run(f"{command} --show-secrets", tmp_path / "own").stdout)
    assert document == read_workers_settings(example_stack)
    assert json.loads(run(f"{command} {CONTEXTS}", tmp_path).stdout)["password"] is None
    assert "Choose one with --region" in str(run("client -u worker", tmp_path / "own").exception)
    assert "Choose one of: shop, worker" in str(run("client -u x", tmp_path / "own").exception)


@pytest.mark.parametrize(
    ("command", "remedy"),
    [
        ("preview", "pulumi preview --stack live"),
        ("down --yes", "pulumi destroy --stack live"),
        ("scale --region east 5", "`replicas`"),
        ("rotate cookie", "`cookie_generation`"),
    ],
)
def test_a_command_for_stack_files_says_what_to_do_instead(state, tmp_path, command, remedy):
    error = run(command, tmp_path / "own").exception
    assert isinstance(error, WarrenError)
    assert (remedy in error.remedy, error.exit_code) == (True, 2), error


def test_a_restart_needs_no_stack_file(clusters, tmp_path, monkeypatch):
    restarted = []

    def plan_restart(stack, regions, *_, **__):
        procedure = Procedure()
        procedure.add("restart", lambda: restarted.extend(stack.select_regions(regions)))
        return procedure

    monkeypatch.setattr("warren.maintain.restart.plan_restart", plan_restart)
    monkeypatch.setattr("warren.maintain.stack.MaintainedStack._lock_region", lambda *_: None)
    result = run("restart --region west --yes", tmp_path / "own")
    assert (result.exit_code, restarted) == (0, ["west"]), result.exception


def store_record(state: list[StateEntry], region: str, outputs: StackOutputs[str]) -> None:
    regions = {
        name: replace(one, context=f"(the provider of {name})", kubeconfig=None)
        for name, one in outputs.regions.items()
    }
    encoded = encode_outputs_copy(serialize_outputs(replace(outputs, regions=regions)))
    labels = {"app.kubernetes.io/instance": regions[region].cluster_name}
    inputs = {
        "metadata": {"name": OUTPUTS_SECRET, "labels": labels},
        "data": mark_secret({OUTPUTS_KEY: base64.b64encode(encoded.encode()).decode()}),
    }
    state.append(make_entry(PROVIDER, region, {"context": region}))
    state.append(make_entry(SECRET, f"{region}-estate", inputs, region))


@pytest.mark.parametrize(
    ("declared_by", "change", "opened"),
    [
        (
            "Failover",
            'Failover(primary="west", standby=["east"], epoch=2, lost=["east"]',
            ", opened_epoch=2)",
        ),
        (
            "Estate",
            'dr={"primary": "west", "standby": ["east"], "epoch": 2, "lost": ["east"]',
            ', "opened_epoch": 2}',
        ),
    ],
)
def test_a_failover_in_the_survivors_stack_prints_the_programs_change(
    fake_stack, state, tmp_path, monkeypatch, declared_by, change, opened
):
    monkeypatch.setattr(failover, "HEARTBEAT_SILENCE_SECONDS", 0.1)
    fake_stack.regions["east"].lost = fake_stack.regions["west"].echo = True
    store_record(state, "west", replace(fake_stack.outputs, declared_by=declared_by))
    command, own = "failover --to west --lost east", tmp_path / "own"
    assert change + opened[-1] in run(f"{command} --file-only", own).stdout
    assert fake_stack.regions["west"].role == (1, "east")
    result = run(f"{command} --yes", own)
    assert (result.exit_code, fake_stack.regions["west"].role) == (0, (2, "west")), result.output
    assert change + opened in result.stdout
    assert "warren up" not in result.output
    assert (own / "Pulumi.live.yaml").read_text() == "config: {}\n"


def test_a_switchover_takes_the_region_out_of_lost(fake_stack, state, tmp_path):
    outputs = replace(fake_stack.outputs, declared_by="Failover", lost=["west"])
    store_record(state, "east", outputs)
    result = run("switchover --to west --yes", tmp_path / "own")
    assert 'Failover(primary="west", standby=["east"], epoch=2, lost=[])' in result.stdout


def test_contexts_of_another_stack_do_not_change_the_stack_file(fake_stack, monkeypatch):
    records = [Record(name, fake_stack.outputs) for name in fake_stack.regions]
    monkeypatch.setattr("warren.deploy.discovery.Cluster", lambda *_: None)
    monkeypatch.setattr("warren.deploy.discovery.read_records", lambda *_: records)
    before = fake_stack.file.read_text()
    result = fake_stack.type("switchover --to west --yes --context east=east --context west=west")
    assert "set primary: west, epoch: 2" in result.stdout, result.output
    assert fake_stack.file.read_text() == before


def test_records_of_separate_stacks_give_the_newest_roles_and_each_regions_own_context():
    alone = replace(KNOWN, regions={"east": KNOWN.regions["east"]})
    newer = replace(KNOWN, primary="west", epoch=KNOWN.epoch + 1, lost=["east"])
    records = [Record("east", alone).locate("one", None), Record("west", newer).locate("two", None)]
    (group,) = group_records(records)
    merged = merge_records(group)
    assert (merged.primary, merged.lost) == ("west", ["east"])
    assert [region.context for region in merged.regions.values()] == ["one", "two"]


def test_a_region_that_is_still_in_lost_is_reached_by_the_callers_provider(
    clusters, state, tmp_path
):
    state[:] = [
        replace(one, provider="stand-in") if one.provider == "east" else one for one in state
    ]
    state.append(
        replace(make_entry(PROVIDER, "stand-in", {"context": LOST_CONTEXT}), dependencies=["east"])
    )
    assert read_status(tmp_path / "own")["verdict"] == "healthy"


@pytest.mark.parametrize("way", ["--file-only", "--yes", "--yes --context=west=west"])
def test_a_linked_cluster_is_lost_with_the_primary(fake_stack, state, tmp_path, monkeypatch, way):
    monkeypatch.setattr(failover, "HEARTBEAT_SILENCE_SECONDS", 0.1)
    fake_stack.regions["east"].lost = True
    fake_stack.regions["west"].echo = True
    regions = {
        name: replace(region, cluster_name=f"orders-live-{name}")
        for name, region in fake_stack.outputs.regions.items()
    }
    outputs = replace(
        fake_stack.outputs, declared_by="Failover", roles_key="warren:dr", regions=regions
    )
    monkeypatch.setattr("warren.deploy.discovery.Cluster", lambda *_: None)
    monkeypatch.setattr(
        "warren.deploy.discovery.read_records", lambda *_: [Record("west", outputs)]
    )
    if "--context" not in way:
        store_record(state, "west", outputs)
    file = tmp_path / "own" / "Pulumi.live.yaml"
    file.write_text("config:\n  warren:dr: {primary: east, standby: [west]}\n")
    result = run(f"failover --stack live --to west --lost east --without asia {way}", file.parent)
    assert result.exit_code == 0, result.exception
    assert "lost: [east, asia]" in file.read_text()


def test_a_lost_linked_cluster_is_skipped_and_does_not_make_the_program_down(
    fake_stack, state, tmp_path
):
    members = replace(fake_stack.outputs, declared_by="Failover", roles_key="warren:dr")
    regions = {"asia": replace(members.regions["east"], cluster_name="orders-live-asia")}
    lone = replace(fake_stack.outputs, declared_by="RabbitMQCluster", primary="asia", links=[])
    store_record(state, "west", members)
    store_record(state, "asia", replace(lone, regions=regions))
    file = tmp_path / "own" / "Pulumi.live.yaml"
    file.write_text("config:\n  warren:dr: {primary: east, standby: [west], lost: [asia]}\n")
    status = read_status(file.parent)
    assert status["verdict"] == "degraded"
    assert status["regions"]["asia"]["problems"] == ["skipped, since it is in dr.lost"]
    assert "Estate" not in str(status["notes"])
