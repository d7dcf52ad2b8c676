"""A pytest plugin that spares the test process work that no test looks at."""

import functools
import gc
import sys

import pulumi
import pytest
from hypothesis import is_hypothesis_test
from hypothesis.internal.conjecture import providers
from pulumi import _types
from pulumi.runtime.proto import alias_pb2, source_pb2
from typer.main import get_command

WITHIN_A_TEST, BETWEEN_TESTS = 1_000_000, 20_000
"""New objects that start a garbage collection."""

GROWTH = 1.5
"""Factor by which the memory in use grows until the frozen objects are walked again."""

_STACK_TRACES = {
    "_get_stack_trace": source_pb2.StackTrace,
    "_get_stack_trace_and_source_position": lambda: (source_pb2.StackTrace(), None),
}
"""The function of the pinned SDK, and that of the newest one."""

_blocks_after_walks = [0]


def pytest_configure(config: pytest.Config) -> None:
    gc.set_threshold(WITHIN_A_TEST)
    # Python would collect all that is left when it exits.
    config.add_cleanup(gc.freeze)
    # The SDK sends a stack trace with each resource, pytest's frames included. Only Pulumi's engine reads it.
    patch = pytest.MonkeyPatch()
    for name, stand_in in _STACK_TRACES.items():
        patch.setattr(f"pulumi.runtime.resource.{name}", stand_in, raising=False)
    # The same goes for aliases, of which a resource of Azure has dozens: one for each API version.
    patch.setattr("pulumi.resource.collapse_alias_to_urn", lambda alias, *_: alias)
    patch.setattr("pulumi.runtime.resource.prepare_aliases", _prepare_former_names)
    # The SDK takes a property's annotation apart again for each value.
    patch.setattr(_types, "unwrap_type", _cache_by_identity(_types.unwrap_type))
    # Typer's runner builds all commands from their annotations again for each call.
    patch.setattr("typer.testing._get_command", functools.cache(get_command))
    config.add_cleanup(patch.undo)


async def _prepare_former_names(_resource, options, _supports_specs):
    """Keeps only aliases by name, as bare names, and those that are URNs."""
    aliases = (options and options.aliases) or ()
    names = [alias.name if isinstance(alias, pulumi.Alias) else alias for alias in aliases]
    return [alias_pb2.Alias(urn=name) for name in names if isinstance(name, str)]


def _cache_by_identity(function):
    """Caches by identity: unions with their members in another order are equal, and the SDK goes by order."""
    known = {}

    def cached(annotation):
        if id(annotation) not in known:
            # The annotation is kept, so that no other gets its id.
            known[id(annotation)] = function(annotation), annotation
        return known[id(annotation)][0]

    return cached


@pytest.hookimpl(wrapper=True)
def pytest_collection():
    """Pauses the garbage collector: what is imported stays, so there is little garbage."""
    gc.disable()
    try:
        return (yield)
    finally:
        gc.freeze()
        gc.enable()


def pytest_runtest_setup(item: pytest.Function) -> None:
    """Hypothesis asks each module for its file, and that would load all modules that SDKs load lazily."""
    if is_hypothesis_test(item.obj):
        modules = sys.modules.copy().items()
        providers._seen_modules.update(id(x) for name, x in modules if name.startswith("pulumi_"))


def pytest_runtest_logfinish() -> None:
    """What outlives a test is mostly SDKs and shared plans, millions of objects: they are rarely walked.

    The SDK holds a test's last run until the next one, so that run is frozen too. Unless it is collected
    later, its tasks slow down each `asyncio.all_tasks()`.
    """
    # `warren plan` and `warren up` change both for the process that they run in.
    gc.enable()
    gc.set_threshold(WITHIN_A_TEST)
    young, collections, _ = gc.get_count()
    if young > BETWEEN_TESTS or collections:
        gc.collect()
        # `gc.get_freeze_count()` would walk them to count them, which takes longer than most tests.
        if sys.getallocatedblocks() > GROWTH * _blocks_after_walks[-1]:
            gc.unfreeze()
            gc.collect()
            _blocks_after_walks.append(sys.getallocatedblocks())
        gc.freeze()
