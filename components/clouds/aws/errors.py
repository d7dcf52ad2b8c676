"""Temporary errors of AWS to retry, and errors that need a manual step."""

from __future__ import annotations

from collections.abc import Sequence

import pulumi

from warren.components.clouds.clusters.retries import build_retry_hook, is_retryable

NO_GRANT_YET = ("not authorized to perform: kms:CreateGrant",)
"""EKS creates a grant for the cluster's key on behalf of the caller. The caller's permission depends on the
key's tag, which takes up to five minutes to take effect (KMS, "ABAC for AWS KMS")."""


def build_key_grant_retry_hook(name: str) -> pulumi.ErrorHook:
    """Returns a hook that retries the creation of a cluster until the caller can use the KMS key.

    Args:
        name: the hook's name, which must be unique in the program.
    """

    def worth(errors: Sequence[str]) -> bool:
        return is_retryable(errors, NO_GRANT_YET)

    return build_retry_hook(name, "AWS", worth)


def build_log_group_error_hook(name: str, group: str, region: str) -> pulumi.ErrorHook:
    """Returns a hook that explains what to do about the log group of a deleted cluster with the same
    name. EKS writes its last lines after the deletion, and creates the group again for them.

    Args:
        name: the hook's name, which must be unique in the program.
    """

    def log_remedy(failed: pulumi.ErrorHookArgs) -> bool:
        if failed.errors and "ResourceAlreadyExistsException" in failed.errors[0]:
            pulumi.log.error(
                f"{group} exists, left over from a deleted cluster with the same name. Delete it, "
                f"and run `up` again: aws logs delete-log-group --region {region} --log-group-name "
                f"{group}"
            )
        return False

    return pulumi.ErrorHook(name, log_remedy)
