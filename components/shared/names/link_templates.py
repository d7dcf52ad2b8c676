"""Names of the templates of shovels and upstreams that run only while their region is open.

The brokers' plugin copies a template to RabbitMQ's own component (`warren_replication_primary_links.erl`).
"""

from __future__ import annotations

_PREFIX = "warren-primary-"


def name_template_component(component: str) -> str:
    """Returns the component of the templates for `shovel` or `federation-upstream`."""
    return _PREFIX + component


def is_template(component: str) -> bool:
    return component.startswith(_PREFIX)


def name_running_component(component: str) -> str:
    """Returns the component that RabbitMQ acts on, for a template's or any other."""
    return component.removeprefix(_PREFIX)
