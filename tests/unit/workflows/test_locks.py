"""A cancelled update ends in order, and no lock is removed that an update may still hold."""

import json

import pytest

from benchmarks.workflow_runner import Interruption
from benchmarks.workflow_service import serve_runs
from tests.support.addresses import HERE
from tests.support.faulty_servers import answering
from tests.unit.workflows.stand_ins import PULUMI, read_calls
from warren.deploy.pipeline import locks
from warren.deploy.pipeline.__main__ import main

SINCE = "2026-03-14T02:41:07Z"
LOCK = (
    "error: the stack is currently locked by 1 lock(s). Either wait for the other process(es) to end or "
    "delete the lock file with `pulumi cancel`.\n"
    "  s3://state/.pulumi/locks/organization/mq/prod/a.json: created by ann@laptop (pid 42) at "
    "2026-03-14T03:41:07+01:00\n"
)
HOLDER = {"id": 7, "path": ".github/workflows/up.yaml", "run_started_at": "2026-03-14T02:30:00Z"}
BYSTANDERS = [
    HOLDER | {"id": 1},  # this run
    HOLDER | {"id": 8, "run_started_at": "2026-03-14T02:50:00Z"},
    HOLDER | {"id": 9, "path": ".github/workflows/drift.yaml"},
]


def serve_response(response):
    def answer(connection):
        with connection:
            connection.recv(4096)
            connection.sendall(response.encode())

    return f"http://{HERE}:{answering(answer)}"


@pytest.fixture
def runs(tmp_path, monkeypatch):
    """The runs in progress, for a step in this process on a stack that is locked."""
    (tmp_path / "pulumi").write_text(PULUMI)
    (tmp_path / "pulumi").chmod(0o755)
    (tmp_path / "lock").write_text(LOCK)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    found = list(BYSTANDERS)
    with serve_runs(found) as url:
        for name, value in {
            "STACK": "prod",
            "RUNNER_TEMP": tmp_path,
            "GITHUB_OUTPUT": tmp_path / "output",
            "GITHUB_API_URL": url,
            "GITHUB_REPOSITORY": "team/mq",
            "GITHUB_RUN_ID": 1,
            "GH_TOKEN": "of the run",
            "no_proxy": "127.0.0.1",
        }.items():
            monkeypatch.setenv(name, str(value))
        yield found


def test_a_cancelled_update_gets_one_signal_and_ends_after_its_step(repository):
    # The operation lasts until the job's last step has begun.
    (repository.programs / "up.sh").write_text(
        'trap "echo cancelling" INT TERM; touch "$here/begun"\n'
        'until [ -e "$here/finishing" ]; do sleep 0.05; done; echo saved; exit 1'
    )
    python = (repository.programs / "python").read_text()
    mark = '[[ $3 == finish && -e ${0%/*}/begun ]] && touch "${0%/*}/finishing"\ncase'
    repository.add_program("python", python.replace("case", mark, 1))
    repository.runner.interruption = Interruption(
        "Bring up", (repository.programs / "begun").exists
    )
    run = repository.runner.run_workflow("up", commit=repository.runner.read_head())
    assert run.jobs.get("prod") == "cancelled", run.format_failures()
    assert (run.steps[-1].name, run.steps[-1].output) == (
        "Let an interrupted update end",
        "cancelling\nsaved\n",
    )


def test_drift_reports_a_stale_lock_and_up_removes_it_when_named(repository):
    (repository.programs / "lock").write_text(LOCK)
    said = repository.runner.run_workflow("drift").format_failures()
    assert f"locked by ann on laptop (process 42) since {SINCE}" in said
    assert f"--field unlock={SINCE}" in said
    repository.deploy(unlock=SINCE)
    assert [line.split()[1] for line in read_calls(repository)[-3:-1]] == ["cancel", "up"]


def test_drift_passes_while_a_run_may_hold_the_lock(runs):
    assert main(["check-lock"]) == 1
    runs.append(HOLDER)
    assert main(["check-lock"]) == 0


@pytest.mark.parametrize("unlock", ["", "2026-03-13T02:41:07Z"], ids=["none", "an earlier one"])
def test_failover_leaves_a_lock_that_is_not_named_and_uses_the_command(runs, tmp_path, unlock):
    assert main(["choose-failover", f"--unlock={unlock}"]) == 0
    assert (tmp_path / "output").read_text() == "way=command\n"
    assert main(["choose-failover", f"--unlock={unlock}", "--update"]) == 1
    assert (tmp_path / "lock").exists()


def test_failover_never_passes_a_run_that_may_hold_the_lock(runs, tmp_path, monkeypatch, capsys):
    runs.append(HOLDER)
    monkeypatch.setattr(locks, "WAIT_SECONDS", 0)
    assert main(["choose-failover", f"--unlock={SINCE}"]) == 1
    assert "To end it: gh run cancel 7." in capsys.readouterr().out
    assert (tmp_path / "lock").exists()


def test_failover_goes_on_when_the_holder_has_ended(runs, tmp_path, monkeypatch):
    runs.append(HOLDER)
    monkeypatch.setattr(locks, "POLL_SECONDS", 0)
    monkeypatch.setattr(locks, "annotate", lambda *_: runs.clear())  # the operator cancels it
    assert main(["choose-failover", f"--unlock={SINCE}", "--update"]) == 0
    assert (tmp_path / "output").read_text() == "way=update\n"
    assert not (tmp_path / "lock").exists()


def test_no_lock_is_removed_while_github_does_not_answer(runs, tmp_path, monkeypatch):
    with serve_runs([]) as closed:
        monkeypatch.setenv("GITHUB_API_URL", closed)
    assert main(["choose-failover", f"--unlock={SINCE}"]) == 0
    assert (tmp_path / "output").read_text() == "way=command\n"
    assert (tmp_path / "lock").exists()


@pytest.mark.parametrize(
    ("status", "message", "remedy"),
    [
        (403, "Resource not accessible by integration", "the permission `actions: read`"),
        (403, "API rate limit exceeded for installation ID 1.", "rate limit"),
        (403, "You have exceeded a secondary rate limit.", "rate limit"),
        (429, "", "rate limit"),
        (503, "", "that GitHub is up"),
    ],
)
def test_only_a_refusal_of_github_is_blamed_on_a_permission(
    runs, monkeypatch, capsys, status, message, remedy
):
    body = json.dumps({"message": message})
    response = f"HTTP/1.1 {status} X\r\nContent-Length: {len(body)}\r\n\r\n{body}"
    monkeypatch.setenv("GITHUB_API_URL", serve_response(response))
    assert main(["check-lock"]) == 1
    assert remedy in capsys.readouterr().out


@pytest.mark.parametrize(
    ("response", "said"),
    [
        ('HTTP/1.1 200 OK\r\nContent-Length: 90\r\n\r\n{"work', "in the middle of its answer"),
        ("HTTP/1.1 403 X\r\nTransfer-Encoding: chunked\r\n\r\n5a\r\nAPI", "refuses the request"),
        ("no status line\r\n", "does not speak HTTP"),
        ("HTTP/1.1 200 OK\r\n\r\n<html>A proxy's page", "no JSON"),
        ('HTTP/1.1 200 OK\r\n\r\n{"message": "Sign in to the proxy"}', "lacks `workflow_runs`"),
        ("HTTP/1.1 200 OK\r\n\r\nnull", "lacks `workflow_runs`"),
    ],
    ids=["cut short", "a refusal cut short", "no HTTP", "no JSON", "other JSON", "no object"],
)
def test_a_broken_answer_of_github_stops_no_failover(
    runs, tmp_path, monkeypatch, capsys, response, said
):
    monkeypatch.setenv("GITHUB_API_URL", serve_response(response))
    assert main(["choose-failover", f"--unlock={SINCE}"]) == 0
    assert (tmp_path / "output").read_text() == "way=command\n"
    assert (tmp_path / "lock").exists()
    assert said in capsys.readouterr().out


@pytest.mark.parametrize(
    ("answer", "code"),
    [
        ("operation error S3: PutObject, https response error StatusCode: 403", 0),
        ("could not list bucket: https response error StatusCode: 403", 1),
        ("operation error S3: GetObject, https response error StatusCode: 503", 1),
    ],
    ids=["may not write", "may not list", "out of order"],
)
def test_a_readers_refusal_means_no_lock_only_after_the_listing(runs, tmp_path, answer, code):
    (tmp_path / "lock").write_text(answer)
    assert main(["check-lock"]) == code


@pytest.mark.parametrize(("kind", "code"), [("update", 1), ("preview", 0)])
def test_pulumi_clouds_lock_is_its_current_operation(runs, tmp_path, kind, code):
    operation = {"kind": kind, "author": "ann", "started": "2026-03-14T02:41:07.000Z"}
    answer = json.dumps({"url": "https://app.pulumi.com/team", "currentOperation": operation})
    (tmp_path / "pulumi").write_text(f"#!/bin/sh\n[ \"$2\" != rename ] && echo '{answer}'\n")
    assert main(["check-lock"]) == code
