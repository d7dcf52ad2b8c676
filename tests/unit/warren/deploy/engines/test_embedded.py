"""The embedded engine against an API server of the tests' own: what it makes, keeps and takes away."""

import json
import os
import signal
import stat
import subprocess
import sys
import time
from pathlib import Path

import pytest

from tests.support.patience import PATIENCE
from tests.support.projects import PROGRAM, ignore_progress, run_embedded_up
from tests.support.samples import mark_others_as_soak
from warren.clients.objects import pluralize_kind
from warren.deploy.engines.base import EngineOptions
from warren.deploy.engines.embedded.engine import EmbeddedEngine
from warren.errors import WarrenError
from warren.project.lock import lock_stack
from warren.values import has_marker, mask_secrets, reveal_secrets

ROOT = Path(__file__).parents[5]
MAPS = "/api/v1/namespaces/space/configmaps/"
JOBS = "/apis/batch/v1/namespaces/space/jobs/"


def test_outputs_come_from_the_live_objects_and_a_password_is_made_once(make_project):
    outputs = EmbeddedEngine(make_project()).up(ignore_progress).outputs
    assert outputs["address"] == "192.0.2.1"
    assert has_marker(outputs["password"], "secret")
    assert mask_secrets(outputs)["password"] == "[secret]"
    assert len(reveal_secrets(outputs)["password"]) == 20
    again = EmbeddedEngine(make_project(maps=1)).up(ignore_progress).outputs
    assert reveal_secrets(again)["password"] == reveal_secrets(outputs)["password"]


def test_result_has_the_previous_primary(make_project):
    program = f"{PROGRAM}\npulumi.export('primary', config.require('primary'))"
    found = [
        EmbeddedEngine(make_project(program, primary=name)).up(ignore_progress).previous_primary
        for name in ("east", "west", "west")
    ]
    assert found == ["", "east", "west"]


def test_unregistered_resource_is_deleted(make_project, server):
    run_embedded_up(make_project(maps=2))
    assert f"{MAPS}map-1" in server.objects
    assert run_embedded_up(make_project(maps=1))["delete"] == 1
    assert f"{MAPS}map-1" not in server.objects
    assert f"{MAPS}map-0" in server.objects


def test_deleting_a_protected_resource_is_refused_before_any_change(make_project, server):
    program = PROGRAM.replace("depends_on=[space])", "depends_on=[space], protect=True)")
    run_embedded_up(make_project(program, maps=1))
    before = dict(server.objects)
    engine = EmbeddedEngine(make_project(program, maps=0))
    for refused in (engine.preview, engine.up, engine.down):
        with pytest.raises(WarrenError, match=r"1 protected resource.*map-0"):
            refused(ignore_progress)
        assert server.objects == before


def test_changed_input_updates_the_object(make_project, server):
    run_embedded_up(make_project(maps=1))
    assert run_embedded_up(make_project(maps=1, value="b"))["update"] == 1
    assert server.objects[f"{MAPS}map-0"]["data"] == {"value": "b"}


def test_a_renamed_object_is_made_before_the_old_one_goes(make_project, server):
    run_embedded_up(make_project(job="one"))
    assert run_embedded_up(make_project(job="two"))["replace"] == 1
    assert f"{JOBS}job-two" in server.objects
    assert f"{JOBS}job-one" not in server.objects


def test_a_failed_job_fails_up_and_is_run_again(make_project, server):
    project = make_project(job="one")
    server.fail_jobs = True
    with pytest.raises(WarrenError, match="backoff limit"):
        run_embedded_up(project)
    server.fail_jobs = False
    counts = run_embedded_up(project)
    assert counts["replace"] == 1, "a job that failed has done nothing, and must run again"


def test_a_failed_job_stays_failed_without_replace_unready(make_project, server):
    project = make_project(job="one", once="true")
    for fails in (True, False):
        server.fail_jobs = fails
        with pytest.raises(WarrenError, match="backoff limit"):
            run_embedded_up(project)


def test_down_takes_everything_and_forgets_the_passwords(make_project, server):
    project = make_project(maps=2)
    run_embedded_up(project)
    directory = project.directory / ".warren/test"
    assert stat.S_IMODE(directory.stat().st_mode) == 0o700
    assert stat.S_IMODE((directory / "state.json").stat().st_mode) == 0o600
    EmbeddedEngine(project).down(ignore_progress)
    assert [path for path in server.objects if path.endswith("/space")] == []
    assert not [*directory.glob("state.json*")]


def test_a_damaged_state_is_named_with_its_backup(make_project):
    project = make_project()
    run_embedded_up(project)
    (project.directory / ".warren/test/state.json").write_text("{")
    with pytest.raises(WarrenError, match=r"state\.json\.bak"):
        run_embedded_up(project)


def test_concurrent_run_names_the_lock_holder(make_project):
    project = make_project()
    with (
        lock_stack(project.directory / ".warren/test", "up --stack test"),
        pytest.raises(WarrenError, match=f"'up --stack test', process {os.getpid()}"),
    ):
        run_embedded_up(project)


def test_an_unreadable_kubeconfig_is_named(make_project):
    project = make_project()
    (project.directory / "kubeconfig").unlink()
    with pytest.raises(WarrenError, match="Cannot read"):
        run_embedded_up(project)


@pytest.mark.parametrize("made", [False, True])
def test_a_server_that_does_not_answer_is_named_with_its_address(make_project, server, made):
    project = make_project(maps=3)
    if made:
        run_embedded_up(project)
    server.close()
    with pytest.raises(WarrenError, match=server.url):
        run_embedded_up(project)


CLOUD = """
import pulumi, pulumi_kubernetes as k, pulumi_aws as aws
from pulumi_kubernetes import core
provider = k.Provider("p", kubeconfig="kubeconfig", context="test")
core.v1.Namespace("space", metadata={"name": "space"}, opts=pulumi.ResourceOptions(provider=provider))
aws.s3.Bucket("bucket")
"""


@pytest.mark.parametrize(
    ("program", "config", "told"),
    [
        (PROGRAM, {"context": "wrong"}, r"no context 'wrong' \(it has: test\)"),
        (CLOUD, {}, "aws:s3/bucket:Bucket"),
    ],
    ids=["an unknown context", "resources of a cloud"],
)
def test_wrong_context_or_cloud_resource_fails_before_any_request(
    make_project, server, program, config, told
):
    with pytest.raises(WarrenError, match=told):
        run_embedded_up(make_project(program, **config))
    assert server.requests == []


def test_program_exception_propagates(make_project):
    with pytest.raises(ZeroDivisionError):
        run_embedded_up(make_project("1 / 0"))


RUN = """
import sys
from pathlib import Path
sys.path.insert(0, sys.argv[1])
from warren.errors import WarrenError
from warren.deploy.engines.embedded.engine import EmbeddedEngine
from warren.project.project import read_project
try:
    EmbeddedEngine(read_project(Path(sys.argv[2]), "test")).up(lambda text: print(text, flush=True))
except WarrenError as error:
    print(error, flush=True)
    sys.exit(error.exit_code)
"""


def started(project):
    command = [sys.executable, "-c", RUN, str(ROOT), str(project.directory)]
    return subprocess.Popen(command, stdout=subprocess.PIPE, text=True)


def until(holds):
    end = time.monotonic() + PATIENCE
    while not holds() and time.monotonic() < end:
        time.sleep(0.001)


@pytest.mark.parametrize("moment", mark_others_as_soak(range(8), 0, 3, 6))
def test_killed_run_resumes_without_orphans(make_project, server, moment):
    """SIGKILL after the n-th change; then a run with fewer objects must still know of all."""
    project = make_project(maps=6, job="one")
    process = started(project)
    until(lambda: len(server.requests) > moment or process.poll() is not None)
    process.kill()
    process.communicate()
    run_embedded_up(make_project(maps=1, job="two"))
    made = {path for path in server.objects if path.startswith((MAPS, JOBS))}
    assert made == {f"{MAPS}map-0", f"{JOBS}job-two"}
    state = json.loads((project.directory / ".warren/test/state.json").read_text())
    assert [item["urn"] for item in state["resources"] if item["intent"]] == []


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM])
def test_ctrl_c_ends_the_waits_and_the_next_run_goes_on(make_project, server, number):
    """Waiting for a Job that never completes must not hold Ctrl-C up for ten minutes."""
    project = make_project(maps=2, job="one")
    server.never_ready = True
    process = started(project)
    until(lambda: f"{JOBS}job-one" in server.objects)
    process.send_signal(number)
    out, _ = process.communicate(timeout=PATIENCE / 2)
    assert process.returncode == 130, out
    assert "repeat to stop at once" in out
    assert "Run `warren up` again to continue" in out
    server.never_ready = False
    # The cluster goes on meanwhile.
    for item in server.objects.values():
        item["status"] = server.status(item)
    counts = run_embedded_up(project)
    assert sum(counts.values()) == 8
    assert counts.keys() <= {"same", "create"}, "what was under way is not made a second time"


def test_another_cluster_behind_the_same_context_is_refused(make_project, server):
    """A kubeconfig that was pointed elsewhere must not build, or delete, in a stranger's cluster."""
    project = make_project(maps=1)
    run_embedded_up(project)
    server.identity = "uid-of-another"
    changes = len(server.requests)
    for run in (EmbeddedEngine(project).up, EmbeddedEngine(project).down):
        with pytest.raises(WarrenError, match=r"points to another cluster .*--rebuilt"):
            run(ignore_progress)
    assert len(server.requests) == changes, "nothing may be touched"


REGION = "'warren:clouds:ExistingCluster'"
TWO = """
import pulumi, pulumi_kubernetes as k
from pulumi_kubernetes import core
config = pulumi.Config("small")
class Cloud(pulumi.ComponentResource):
    def __init__(self, name, file):
        super().__init__(config.require("type"), name)
        self.provider = k.Provider(name, kubeconfig=file, context="test",
                                   opts=pulumi.ResourceOptions(parent=self))
for name, file in (("east", "kubeconfig"), ("west", config.require("file"))):
    core.v1.Namespace(name, metadata={"name": name},
                      opts=pulumi.ResourceOptions(provider=Cloud(name, file).provider))
"""


@pytest.mark.parametrize("way", ["same", "absolute", "link"])
def test_two_regions_in_one_cluster_are_refused(make_project, server, way):
    """Settings see that only where the files are written alike."""
    project = make_project(TWO)
    file = project.directory / "kubeconfig"
    (project.directory / "link").symlink_to(file)
    paths = {"same": "kubeconfig", "absolute": str(file), "link": "link"}
    same = r"'(east|west)' and '(east|west)' point to the same cluster"
    with pytest.raises(WarrenError, match=same):
        run_embedded_up(make_project(TWO, type=REGION, file=paths[way]))
    assert not [item for item in server.objects if "namespaces" in item][1:]
    other = make_project(TWO, type="'own:Cloud'", file=paths[way])
    assert run_embedded_up(other)["create"], "what is no region of warren's may share one"
    assert run_embedded_up(other)


def test_renamed_region_reuses_its_cluster(make_project, server):
    one = TWO.replace('("west", config.require("file"))', "")
    run_embedded_up(make_project(one, type=REGION))
    assert run_embedded_up(make_project(one.replace('"east"', '"ost"'), type=REGION))["delete"]


def test_a_rebuilt_cluster_is_filled_again_with_the_same_passwords(make_project, server):
    project = make_project(maps=1)
    first = reveal_secrets(EmbeddedEngine(project).up(ignore_progress).outputs)["password"]
    server.identity = "uid-of-the-new"
    server.objects.clear()
    found = EmbeddedEngine(project, EngineOptions(rebuilt=True)).up(ignore_progress)
    assert f"{MAPS}map-0" in server.objects
    assert reveal_secrets(found.outputs)["password"] == first
    assert run_embedded_up(project) == {"same": 6}, "and from then on it is the stack's cluster"


def test_unreadable_cluster_identity_gives_a_warning(make_project, server):
    project = make_project(maps=1)
    run_embedded_up(project)
    server.identity = None
    said: list[str] = []
    EmbeddedEngine(project).up(said.append)
    assert any("cannot verify that it is still the same cluster" in text for text in said)
    server.identity = "uid-of-another"
    with pytest.raises(WarrenError, match="points to another cluster"):
        run_embedded_up(project)


def test_down_forgets_an_unreachable_cluster_only_with_skip_unreachable(make_project, server):
    project = make_project(maps=1)
    run_embedded_up(project)
    server.close()
    with pytest.raises(WarrenError, match="warren down --skip-unreachable"):
        EmbeddedEngine(project).down(ignore_progress)
    assert (project.directory / ".warren/test/state.json").exists()
    said: list[str] = []
    EmbeddedEngine(project, EngineOptions(skip_unreachable=True)).down(said.append)
    assert any("removed from the state, but not deleted" in text for text in said)
    assert not (project.directory / ".warren/test/state.json").exists()


@pytest.mark.parametrize(
    ("kind", "path"),
    [
        ("NetworkPolicy", "networkpolicies"),
        ("StorageClass", "storageclasses"),
        ("Ingress", "ingresses"),
        ("Endpoints", "endpoints"),
        ("Gateway", "gateways"),
        ("PodDisruptionBudget", "poddisruptionbudgets"),
    ],
)
def test_kind_is_pluralised_for_the_api_path(kind: str, path: str) -> None:
    assert pluralize_kind(kind) == path
