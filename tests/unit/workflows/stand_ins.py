"""Programs that record how they were called. Only `warren.deploy.pipeline` is the real one."""

import subprocess
import sys

from tests.support.paths import ROOT

PYTHON = f"""#!/bin/bash
case "$*" in
*check-sign-ins*failure*) ;;
*check-sign-ins*) exit 0;;
*pipeline\\ finish) [ -e "$RUNNER_TEMP/update.json" ] || exit 0;;
esac
[[ "$2" != warren.deploy.pipeline || "$3" = *-brokers ]] || PYTHONPATH='{ROOT}' exec '{sys.executable}' "$@"
printf '%s\\n' "python$(printf ' <%s>' "$@")" >> "$(dirname "$0")/calls.log"
case "$*" in
"-m venv .venv") mkdir -p .venv/bin && touch .venv/bin/activate
  printf '#!/bin/sh\\n' > .venv/bin/pip && chmod +x .venv/bin/pip;;
*--to=nowhere*) exit 2;;
"-m warren failover"*) echo "  warren:dr: {{epoch: 2}}" >> Pulumi.prod.yaml;;
esac
"""
"""It skips the steps that have nothing to do, since a real Python is slow to start."""

PULUMI = """#!/bin/bash
here=$(dirname "$0")
[ ! -e "$here/bucket-error" ] || { cat "$here/bucket-error" >&2; exit 255; }
case "$*" in
"stack export"*--show-secrets*) [ ! -e "$here/key-error" ] || { cat "$here/key-error" >&2; exit 255; };;
whoami*) echo '{"url": "s3://state"}';;
"stack rename"*) cat "$here/lock" >&2 || echo "error: a stack named prod already exists" >&2; exit 1;;
"stack history"*) cat "$here/history" 2> /dev/null || printf \\
  '[{"kind": "update", "message": "", "result": "succeeded", "environment": {"git.head": "%s"}}]' \\
  "$GITHUB_SHA";;
*) echo "pulumi $*" >> "$here/calls.log"
  [ "$1" != cancel ] || rm "$here/lock"
  [ ! -e "$here/$1.sh" ] || . "$here/$1.sh";;
esac
"""
"""Beside it, `lock`, `history`, `bucket-error` and `key-error` are its answers, and `up.sh` or `preview.sh`
is what that command does."""


def read_calls(repository):
    """Returns the calls of warren and of Pulumi, without those that only ask the state."""
    file = repository.programs / "calls.log"
    lines = file.read_text().splitlines() if file.exists() else []
    return [line for line in lines if "venv" not in line and "runner_check" not in line]


def ask_remote(repository, *arguments):
    return subprocess.check_output(["git", *arguments], cwd=repository.runner.remote, text=True)


def merge_change(repository, line="# a change"):
    with (repository.project / "Pulumi.prod.yaml").open("a") as file:
        file.write(f"{line}\n")
    repository.push()
