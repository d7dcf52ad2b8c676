"""Orders: brokers in two regions, a link between them, and the worker that takes orders off a queue."""

from __future__ import annotations

import pulumi
from worker import Worker, WorkerArgs

from warren.components.certificates import CertificateAuthority, CertificateAuthorityArgs
from warren.components.context import Context
from warren.components.cross_region import Joined
from warren.components.document_size import refuse_large
from warren.components.guards import guard_update
from warren.components.links import LinkCertificates, LinkCertificatesArgs
from warren.components.region import Region, RegionArgs
from warren.components.settings.running import (
    given_external,
    given_logins,
    given_passwords,
    given_receivers,
    load,
)
from warren.components.settings.values import duration_seconds
from warren.components.topology import Users, UsersArgs

settings = load()
context = Context(
    pulumi.get_project(), pulumi.get_stack(), settings.domain, settings.namespace, record="orders"
)
refuse_large(context, settings)

# Nothing in this block is deployed if it would lose messages unasked (docs/changes.md#guards).
with guard_update(context, settings) as guarded:
    # What all regions share.
    authority = CertificateAuthority(
        "ca",
        CertificateAuthorityArgs("Orders CA", duration_seconds(settings.tls.ca_validity) // 3600),
        guarded,
    )
    topology = settings.topology
    users = Users(
        "users",
        UsersArgs(
            topology.users,
            list(settings.regions),
            given_passwords(topology.users),
            topology.password_generations,
        ),
        guarded,
    )
    certificates = LinkCertificates(
        "links", LinkCertificatesArgs(settings.links, authority, settings.tls), guarded
    )

    # Each step needs what the one before found of all regions: their egress, then their entries.
    regions = {
        name: Region(name, RegionArgs(context, spec, settings.mesh), guarded)
        for name, spec in settings.regions.items()
    }
    secrets = given_receivers(settings.monitoring), given_logins(settings), given_external(settings)
    joined = Joined(context, settings, regions, authority, users, certificates, *secrets)
    for name, region in regions.items():
        region.start_brokers(joined.brokers(name))
    for name, region in regions.items():
        region.add_services(joined.services(name))

    # What this program is about.
    for name, region in regions.items():
        Worker(
            name,
            WorkerArgs(
                region=region,
                image=pulumi.Config("orders").require("image"),
                user="worker",
                queue="placed.work",
                # The standby's queue holds copies: who works on them too does the work twice.
                replicas=2 if settings.dr.role(name) == "primary" else 0,
            ),
        )
        pulumi.export(
            name, pulumi.Output.concat(region.endpoint.host, ":", str(region.endpoint.port))
        )
pulumi.export("ca", authority.certificate)
