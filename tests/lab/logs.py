"""What brokers and agents logged before a test failed; the lab, and its logs, are gone afterwards."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import suppress
from datetime import UTC, datetime

from tests.lab.kube import region_cluster
from tests.lab.messaging import Estate
from warren.clients.kubernetes import ApiError
from warren.clients.stack.region import list_ready_pods
from warren.errors import WarrenError

READ = 4000
"""Lines of each broker's log that are looked at, from its end."""

SHOWN = 25
"""Lines of each that are shown at most."""

_TROUBLE = re.compile(r"\[(warning|error|critical)\] <[\d.]+> \S")
"""The first line of a report; those that follow are indented."""


def warning_lines(log: str, since: float) -> list[str]:
    """The last lines that tell of trouble, from a time on (seconds since 1970). Pure."""
    first = datetime.fromtimestamp(since, UTC).isoformat(" ")
    return [line[:300] for line in log.splitlines() if line >= first and _TROUBLE.search(line)][
        -SHOWN:
    ]


def collect_logs(estate: Estate, since: float) -> Iterator[tuple[str, str]]:
    """Of each broker that can be asked: its name, and what it said of trouble; and its agent's last lines."""
    for region in estate.outputs.regions:
        namespace = estate.outputs.namespace
        path = f"/api/v1/namespaces/{namespace}/pods"
        try:
            api = region_cluster(estate, region)
            for pod in list_ready_pods(api, namespace):
                log = api.request_text(
                    "GET", f"{path}/{pod}/log?container=rabbitmq&tailLines={READ}"
                )
                yield f"{region}/{pod}", "\n".join(warning_lines(log, since)) or "(no trouble)"
                with suppress(ApiError):  # not every stack has agents
                    log = api.request_text(
                        "GET", f"{path}/{pod}/log?container=warden&tailLines={SHOWN}"
                    )
                    yield f"{region}/{pod}, agent", log
        except (OSError, ApiError, WarrenError) as error:
            yield region, f"can't be asked: {error}"
