"""Gives Pulumi's SDK a monitor in this process: the SDK calls the object's methods, without gRPC.

`Settings` takes a monitor that is no address, and `configure` is how the SDK's mocks are given theirs.
"""

from __future__ import annotations

from pulumi.runtime import Settings, configure, reset_options

from warren.plan.sdk.monitor import Monitor
from warren.project.project import Project


def connect_monitor(monitor: Monitor, project: Project, *, dry_run: bool) -> None:
    """Makes the SDK use a monitor, in this context and in those that are copied from it."""
    # Forgets what an earlier run in this process left, its root among it.
    reset_options(project=project.name, stack=project.stack)
    configure(
        Settings(
            project=project.name,
            stack=project.stack,
            monitor=monitor,
            engine=monitor,
            dry_run=dry_run,
            organization="organization",
        )
    )
