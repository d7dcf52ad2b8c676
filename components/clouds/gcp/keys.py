"""`warren:clouds:GcpKeys`: the customer keys of a region, one for the cluster and one for volumes.

A key ring and its keys can never be deleted on Google Cloud; what can be lost is a key's versions,
and with them the messages.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

import pulumi
from pulumi_gcp import kms

from warren.components.clouds.gcp.grants import GrantPropagation
from warren.components.shared.inputs import (
    apply_inputs,
    format_input,
)

ROTATION = f"{365 * 24 * 3600}s"
DESTROY_AFTER = f"{30 * 24 * 3600}s"
USER_ROLE = "roles/cloudkms.cryptoKeyEncrypterDecrypter"


@dataclass(frozen=True)
class GcpKeysArgs:
    """Arguments of the keys.

    Attributes:
        project_number: the number in the names of Google's service agents.
    """

    project: pulumi.Input[str]
    project_number: pulumi.Input[str]
    region: pulumi.Input[str]
    protect: bool
    labels: Mapping[str, pulumi.Input[str]]


class GcpKeys(pulumi.ComponentResource):
    """Two keys, rotated every year.

    Attributes:
        cluster: encrypts Kubernetes secrets.
        volumes: encrypts nodes' disks and brokers' volumes.
        ready: grants that must be in place before the keys are used.
        grants: the hooks that wait until the grants are in effect.
    """

    cluster: kms.CryptoKey
    volumes: kms.CryptoKey
    ready: list[pulumi.Resource]
    grants: GrantPropagation

    def __init__(
        self, name: str, args: GcpKeysArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:clouds:GcpKeys", name, None, opts)
        ring = kms.KeyRing(
            name,
            location=args.region,
            opts=pulumi.ResourceOptions(
                parent=self, protect=args.protect or None, retain_on_delete=args.protect or None
            ),
        )
        self.grants = GrantPropagation(name)
        self.cluster = self._create_key(f"{name}-cluster", ring, args)
        self.volumes = self._create_key(f"{name}-volumes", ring, args)
        self.ready = [
            self._grant_key_access(
                f"{name}-cluster",
                self.cluster,
                apply_inputs(gke_service_agent, args.project_number),
            ),
            self._grant_key_access(
                f"{name}-volumes",
                self.volumes,
                apply_inputs(compute_service_agent, args.project_number),
            ),
        ]
        self.register_outputs({"cluster": self.cluster.id, "volumes": self.volumes.id})

    def _create_key(self, name: str, ring: kms.KeyRing, args: GcpKeysArgs) -> kms.CryptoKey:
        return kms.CryptoKey(
            name,
            key_ring=ring.id,
            purpose="ENCRYPT_DECRYPT",
            rotation_period=ROTATION,
            destroy_scheduled_duration=DESTROY_AFTER,
            version_template=kms.CryptoKeyVersionTemplateArgs(
                algorithm="GOOGLE_SYMMETRIC_ENCRYPTION", protection_level="HSM"
            ),
            labels=dict(args.labels),
            opts=pulumi.ResourceOptions(
                parent=self, protect=args.protect or None, retain_on_delete=args.protect or None
            ),
        )

    def _grant_key_access(
        self, name: str, key: kms.CryptoKey, agent: pulumi.Input[str]
    ) -> kms.CryptoKeyIAMMember:
        return kms.CryptoKeyIAMMember(
            name,
            crypto_key_id=key.id,
            role=USER_ROLE,
            member=format_input("serviceAccount:{}", agent),
            opts=pulumi.ResourceOptions(parent=self, hooks=self.grants.record_hooks),
        )


def gke_service_agent(project_number: str) -> str:
    return f"service-{project_number}@container-engine-robot.iam.gserviceaccount.com"


def compute_service_agent(project_number: str) -> str:
    """Returns the email of the service agent that creates disks in a project."""
    return f"service-{project_number}@compute-system.iam.gserviceaccount.com"
