"""Runs one step of `.github/workflows/pulumi.yaml`. The job's variables STACK and RUNNER_TEMP say where."""

from __future__ import annotations

import argparse
import os
import sys
from collections.abc import Sequence
from pathlib import Path

from warren.deploy.pipeline.checks import check_sign_ins, check_update, choose_failover
from warren.deploy.pipeline.drift import check_brokers, repair_brokers
from warren.deploy.pipeline.github import annotate, write_output
from warren.deploy.pipeline.locks import report_stale_lock
from warren.deploy.pipeline.update import finish_update, run_update
from warren.errors import WarrenError

_CLOUDS = {"aws": "AWS", "azure": "Azure", "gcp": "Google Cloud"}


def _build_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="python -m warren.deploy.pipeline", description=__doc__)
    steps = parser.add_subparsers(dest="step", required=True)
    sign_ins = steps.add_parser("check-sign-ins")
    for key in _CLOUDS:
        sign_ins.add_argument(f"--{key}", default="")
    steps.add_parser("check-brokers")
    steps.add_parser("repair-brokers")
    steps.add_parser("check-lock")
    steps.add_parser("check-update").add_argument("--unlock", default="")
    failover = steps.add_parser("choose-failover")
    for option in ("--unlock", "--to", "--lost"):
        failover.add_argument(option, default="")
    failover.add_argument("--update", action="store_true")
    survivors = steps.add_parser("sign-in-to-survivors")
    for option in ("--to", "--lost"):
        survivors.add_argument(option, required=True)
    survivors.add_argument("--without", action="append", default=[])
    steps.add_parser("run").add_argument("command", nargs=argparse.REMAINDER)
    steps.add_parser("finish")
    return parser


def main(arguments: Sequence[str]) -> int:
    """Returns the step's exit code."""
    given = _build_parser().parse_args(arguments)
    stack, directory = os.environ["STACK"], Path(os.environ["RUNNER_TEMP"])
    try:
        match given.step:
            case "check-sign-ins":
                check_sign_ins(stack, {name: getattr(given, key) for key, name in _CLOUDS.items()})
            case "check-brokers":
                check_brokers(stack)
            case "repair-brokers":
                repair_brokers(stack)
            case "check-lock":
                report_stale_lock(stack)
            case "check-update":
                check_update(stack, given.unlock)
            case "choose-failover":
                way = choose_failover(
                    stack, given.unlock, must_update=given.update, to=given.to, lost=given.lost
                )
                # The workflow's steps know these two ways, and would all be skipped for a third.
                write_output("way", "update" if way == "update" else "command")
                if way == "without-state":
                    write_output("state", "lost")
            case "sign-in-to-survivors":
                # It loads the settings' models, which no other step of a failover waits for.
                from warren.deploy.pipeline.survivors import sign_in_to_survivors

                options = sign_in_to_survivors(stack, given.to, given.lost, *given.without)
                (directory / "access").write_text("\0".join(options), "utf-8")
            case "run":
                return run_update(given.command, directory)
            case _:
                finish_update(stack, directory)
    except WarrenError as error:
        annotate("error", str(error))
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
