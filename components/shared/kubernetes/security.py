"""Security contexts for Pod Security 'restricted'.

Source: Kubernetes, "Pod Security Standards".
"""

from __future__ import annotations

from pulumi_kubernetes import core


def container_security(*, bind_service: bool = False) -> core.v1.SecurityContextArgs:
    """Returns the security context of a container for 'restricted', with a read-only root file system.

    Args:
        bind_service: keep NET_BIND_SERVICE, the only capability that 'restricted' allows. A program file with
            this capability can't run without it.
    """
    return core.v1.SecurityContextArgs(
        allow_privilege_escalation=False,
        read_only_root_filesystem=True,
        run_as_non_root=True,
        capabilities=core.v1.CapabilitiesArgs(
            drop=["ALL"], add=["NET_BIND_SERVICE"] if bind_service else None
        ),
    )


def pod_security(user: int) -> core.v1.PodSecurityContextArgs:
    """Returns the security context of a pod for 'restricted'.

    Args:
        user: id of the image's user, and of its group; its volumes belong to that group.

    Raises:
        ValueError: the user is root, which 'restricted' refuses.
    """
    if user <= 0:
        raise ValueError(f"user {user} is root, which Pod Security 'restricted' refuses")
    return core.v1.PodSecurityContextArgs(
        run_as_non_root=True,
        run_as_user=user,
        run_as_group=user,
        fs_group=user,
        fs_group_change_policy="OnRootMismatch",
        seccomp_profile=core.v1.SeccompProfileArgs(type="RuntimeDefault"),
    )
