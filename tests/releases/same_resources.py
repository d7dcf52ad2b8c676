"""Checks that a refactoring changes no resource: `python -m tests.releases.same_resources COMMIT`.

Each stack file and program of the commit, those of the kept releases among them, runs under mocks with the
commit's code and with this checkout's, as a preview and as an update. URNs, inputs, options, dependencies and
outputs have to be equal. The commit gets this checkout's Erlang, whose digests would differ otherwise.
A regular expression after the commit chooses files by their paths.
"""

import contextlib
import difflib
import io
import json
import re
import runpy
import shutil
import subprocess
import sys
import tempfile
from functools import partial
from pathlib import Path

import yaml

ROOT = Path(__file__).parents[2]
_ORDERLESS = ("dependencies", "urns", "additionalSecretOutputs")
_UNSTABLE = ("sourcePosition", "stackTrace", "parentStackTraceHandle")
_MISSING_SECRET = re.compile(r"config set --secret (?:--stack \S+ )?([\w:.-]*\w)")


def compare_with(commit, pattern=""):
    with tempfile.TemporaryDirectory() as folder:
        old = Path(folder) / "commit"
        old.mkdir()
        archive = subprocess.run(
            ["git", "archive", commit], cwd=ROOT, capture_output=True, check=True
        )
        subprocess.run(["tar", "x"], input=archive.stdout, cwd=old, check=True)
        shutil.rmtree(old / "components/erlang")
        shutil.copytree(ROOT / "components/erlang", old / "components/erlang")
        results = []
        for code in (old, ROOT):
            file = Path(folder) / "recorded.json"
            subprocess.run([sys.executable, "-P", __file__, code, old, pattern, file], check=True)
            text = file.read_text("utf-8").replace(str(old), ".").replace(str(code), ".")
            results.append(json.loads(text))
    before, after = results
    different = [case for case in before if before[case] != after[case]]
    for case in different:
        texts = (json.dumps(one[case], indent=1, sort_keys=True).splitlines() for one in results)
        lines = list(difflib.unified_diff(*texts, commit, case, lineterm=""))
        print(*(line[:200] for line in lines[:30]), sep="\n")
    failed = {case: after[case]["error"] for case in after if "error" in after[case]}
    for case, error in failed.items():
        print(f"{case} does not run: {error}")
    count = sum(len(resources) for resources in before.values())
    print(f"{len(before)} runs with {count} resources; {len(different)} runs differ from {commit}")
    return bool(different or failed or not before)


def record_all(files, pattern):
    from tests.support.example_programs import list_examples, run_example

    cases, seen = {}, set()
    for file in sorted(files.rglob("Pulumi.*.yaml")):
        content = json.dumps(yaml.safe_load(file.read_text("utf-8")), sort_keys=True)
        is_new = (file.name, content) not in seen or file.parent.name == "own-program"
        seen.add((file.name, content))
        if is_new and file.parent.name != "small":  # which has no component
            cases[file] = partial(run_stack, file)
    for folder in (files / "examples/components", *files.glob("tests/releases/kept/*/components")):
        cases |= {file: partial(run_example, file) for file in list_examples(folder)}
    own_program = files / "examples/own-program/__main__.py"
    cases[own_program] = partial(run_example, own_program)
    recorded = {}
    for file, run in cases.items():
        for kind in ("preview", "update"):
            case = f"{file.relative_to(files)}, {kind}"
            if re.search(pattern, case):
                print(case, flush=True)
                recorded[case] = record_run(partial(run, preview=kind == "preview"))
    return recorded


def run_stack(file, *, preview):
    import pulumi

    from warren import testing
    from warren.components.program import build
    from warren.components.settings import SettingsError

    config = yaml.safe_load(file.read_text("utf-8"))["config"]
    own = file.with_name("Pulumi.yaml")
    project = yaml.safe_load(own.read_text("utf-8"))["name"] if own.exists() else "warren"
    secrets = {}

    def run():
        for key, value in secrets.items():
            pulumi.runtime.set_config(key, value)
        pulumi.runtime.config._SECRET_KEYS.set(set(secrets))
        if file.parent.name != "own-program":
            return build()
        sys.path.insert(0, str(file.parent))
        try:
            return runpy.run_path(str(file.with_name("__main__.py")))
        finally:
            sys.modules.pop("worker", None)

    while True:
        try:
            stack = file.name.split(".")[1]
            return testing.run_program(
                run, preview=preview, config=config, project=project, stack=stack
            )
        except SettingsError as error:
            missing = set(_MISSING_SECRET.findall(str(error))) - secrets.keys()
            if not missing:
                raise
            secrets |= dict.fromkeys(missing, "https://example.com/a-long-enough-secret")


def record_run(run):
    """Returns each request of a run to the engine, by its resource."""
    from google.protobuf.json_format import MessageToDict
    from pulumi.runtime.mocks import MockMonitor

    recorded = {}
    register, finish = MockMonitor.RegisterResource, MockMonitor.RegisterResourceOutputs

    def record_resource(monitor, request):
        answer = register(monitor, request)
        recorded.setdefault(answer.urn, {})["request"] = sort_lists(MessageToDict(request))
        return answer

    def record_outputs(monitor, request):
        recorded.setdefault(request.urn, {})["outputs"] = MessageToDict(request.outputs)
        return finish(monitor, request)

    MockMonitor.RegisterResource = record_resource
    MockMonitor.RegisterResourceOutputs = record_outputs
    try:
        exports = json.dumps(run().outputs, sort_keys=True, default=str)
    except Exception as error:
        return {"error": repr(error)}
    finally:
        MockMonitor.RegisterResource, MockMonitor.RegisterResourceOutputs = register, finish
    recorded[min(recorded)]["exports"] = exports
    return recorded


def sort_lists(request):
    return {
        key: sorted(value)
        if key in _ORDERLESS
        else {name: sort_lists(urns) for name, urns in value.items()}
        if key == "propertyDependencies"
        else value
        for key, value in request.items()
        if key not in _UNSTABLE
    }


if __name__ == "__main__":
    if len(sys.argv) in (2, 3):
        sys.exit(compare_with(*sys.argv[1:]))
    code, files, pattern, output = sys.argv[1:]
    # Python's start may have loaded the installed warren.
    for name in [name for name in sys.modules if name.partition(".")[0] == "warren"]:
        del sys.modules[name]
    sys.path.insert(0, code)
    with contextlib.redirect_stderr(io.StringIO()):  # the programs' warnings
        Path(output).write_text(json.dumps(record_all(Path(files), pattern)), "utf-8")
