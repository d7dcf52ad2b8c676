"""Retries operations until Azure has applied a new role assignment.

A role assignment takes up to 10 minutes to reach every service (Azure RBAC, "Troubleshooting": role
assignments are cached; Key Vault, "Provide access with RBAC"). Azure checks a key when it is first named, and
then fails to create a disk encryption set with `KeyVaultAccessForbidden`, and a cluster with
`AzureKeyVaultKmsValidateIdentityPermissionCustomerError`, seconds after the role was assigned. Access
policies of a vault would work at once, but let every contributor of the resource group give itself the key.
"""

from __future__ import annotations

from collections.abc import Sequence

import pulumi

from warren.components.clouds.clusters.retries import (
    ATTEMPTS,
    PAUSE_SECONDS,
    build_retry_hook,
    is_retryable,
)

__all__ = [
    "ATTEMPTS",
    "PAUSE_SECONDS",
    "PROPAGATION_ERRORS",
    "build_role_retry_hook",
    "is_role_pending",
]

PROPAGATION_ERRORS = (
    "KeyVaultAccessForbidden",
    "AzureKeyVaultKmsValidateIdentityPermissionCustomerError",
    "LinkedAuthorizationFailed",
    "PrincipalNotFound",
)
"""Errors for a role assignment or an identity that is not applied everywhere yet."""


def is_role_pending(errors: Sequence[str]) -> bool:
    """Returns whether to retry after these errors of Azure, the latest first."""
    return is_retryable(errors, PROPAGATION_ERRORS)


def build_role_retry_hook(name: str) -> pulumi.ResourceHookBinding:
    """Returns the retry hook for a resource that uses a new role assignment.

    Args:
        name: the hook's name, which must be unique in the program.
    """
    return pulumi.ResourceHookBinding(on_error=[build_retry_hook(name, "Azure", is_role_pending)])
