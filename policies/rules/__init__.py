"""The rules, by topic."""

from warren.policies.rules import (
    clusters,
    identity,
    keys,
    links,
    nodes,
    objects,
    pods,
    services,
    stack,
    storage,
)

RULES = (
    *pods.RULES,
    *objects.RULES,
    *services.RULES,
    *storage.RULES,
    *clusters.RULES,
    *nodes.RULES,
    *identity.RULES,
    *keys.RULES,
)
"""Rules for single resources."""

STACK_RULES = (*stack.RULES, *links.RULES)
"""Rules for the whole stack."""
