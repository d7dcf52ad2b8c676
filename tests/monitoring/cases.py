"""What Prometheus knows of region west of the test estate, and when its alerts fire: `alerts.yaml`."""

import re
from dataclasses import dataclass
from pathlib import Path

import yaml

from warren.components.shared.names.prometheus import AGENT_JOB, BROKER_JOB, QUEUES_JOB

FILE = yaml.safe_load(Path(__file__).with_name("alerts.yaml").read_text("utf-8"))
JOBS = {"rabbitmq_detailed_": QUEUES_JOB, "rabbitmq_": BROKER_JOB, "warren_": AGENT_JOB}
MEMBERS = {"work": 3, "dead": 3, "wide": 1, "readers": 3, "warren.tee.east.orders": 3}
"""Quorum queues, and how many brokers have them."""


def labels(text):
    """Of `a=b`, and those that a named series has."""
    found = {}
    for part in text.split(","):
        if part in FILE["names"]:
            found |= labels(FILE["names"][part].split(" ", 1)[1])
        elif part:
            key, _, value = part.partition("=")
            found[key] = value
    if {"queue", "exchange"} & found.keys():
        found.setdefault("vhost", "news" if found.get("queue") == "readers" else "shop")
    return found


def series(text):
    """The name of a series as promtool has it."""
    form = r"(\w+)(?: (warren-\w+))?(?: (\d))?(?: (.*))?"
    metric, job, pod, more = re.fullmatch(form, FILE["names"].get(text, text)).groups()
    job = job or next(job for begin, job in JOBS.items() if metric.startswith(begin))
    known = {"job": job, "pod": f"rabbitmq-{pod or 0}", **labels(more or "")}
    inner = ",".join(f'{key}="{value}"' for key, value in sorted(known.items()))
    return f"{metric}{{{inner}}}"


def values(value):
    """Those of a series: the same all the time, or as promtool has them."""
    return FILE["names"].get(value, value) if isinstance(value, str) else f"{value:g}x400"


def with_(changes):
    """What is known while all is well, with some of it changed.

    Raises:
        KeyError: a series is taken away that is not there: the change would mean nothing.
    """
    found = {}
    for text, value in FILE["well"].items():
        for queue, members in MEMBERS.items() if "=Q" in text else [("", 3)]:
            for number in range(members) if " N" in text else [0]:
                name = text.replace(" N", f" {number}" if number else "")
                name = name.replace("=Q", f"={queue}")
                if not number and " N" in text:
                    name = name.replace("=follower", "=leader")
                found[series(name)] = values(value)
    for text, value in changes.items():
        if value is None:
            del found[series(text)]
        else:
            found[series(text)] = values(value)
    return found


@dataclass(frozen=True)
class Case:
    """An alert, changes under which it fires or does not, and what it says by its labels."""

    alert: str
    fires: dict
    quiet: dict
    says: dict
    not_yet: str = "15s"
    at: str = "10m"


def _case(alert, fires, says, quiet=None, when=()):
    told = {says: ""} if isinstance(says, str) else says
    given = {summary: labels(text) for summary, text in told.items()}
    return Case(alert, fires, quiet or {}, given, *when)


CASES = [_case(alert, **each) for alert, every in FILE["alerts"].items() for each in every]
