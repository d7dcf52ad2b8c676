"""The context of the stack that the program runs for."""

from __future__ import annotations

from warren.components.settings import Settings
from warren.components.shared.context import Context
from warren.components.state.origin import find_regions_origin


def build_context(settings: Settings, prefix: str = "") -> Context:
    """Returns the context of components with these settings."""
    origin = find_regions_origin([f"{prefix}{region}" for region in settings.regions])
    return Context(
        project=origin.project,
        stack=origin.stack,
        domain=settings.domain,
        namespace=settings.namespace,
        record=settings.naming.record if settings.naming else Context.record,
        lost=tuple(settings.dr.lost),
        prefix=prefix,
    )
