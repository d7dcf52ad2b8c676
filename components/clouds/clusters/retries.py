"""Retries operations until a cloud has applied a new permission.

With an error hook, which Pulumi runs during `up` only (Pulumi, "Resource option: hooks").
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Sequence

import pulumi

PAUSE_SECONDS = 30
ATTEMPTS = 40
"""20 minutes in total, twice the maximum of the slowest cloud."""


def is_retryable(errors: Sequence[str], transient_errors: Sequence[str]) -> bool:
    """Returns whether the latest error is transient, and attempts are left.

    Args:
        errors: the cloud's errors so far, the latest first.
        transient_errors: errors for a permission that is not applied yet. Any other error is final.
    """
    if not errors or len(errors) >= ATTEMPTS:
        return False
    return any(text in errors[0] for text in transient_errors)


def build_retry_hook(
    name: str, cloud: str, should_retry: Callable[[Sequence[str]], bool]
) -> pulumi.ErrorHook:
    """Returns the retry hook for a resource that uses a new permission.

    Args:
        name: the hook's name, which must be unique in the program.
        cloud: its name in messages.
        should_retry: whether to retry after these errors, the latest first.
    """

    async def wait_and_retry(failed: pulumi.ErrorHookArgs) -> bool:
        if not should_retry(failed.errors):
            return False
        pulumi.log.info(
            f"{failed.name}: {cloud} has not applied the new permissions yet; retrying."
        )
        await asyncio.sleep(PAUSE_SECONDS)
        return True

    return pulumi.ErrorHook(name, wait_and_retry)
