"""Orders: brokers in two regions, a link between them, and the worker that takes orders off a queue."""

from __future__ import annotations

import pulumi
from worker import Worker, WorkerArgs

from components.certificates import CertificateAuthority, CertificateAuthorityArgs
from components.context import Context
from components.document_size import refuse_large
from components.joining import Joined
from components.links import LinkCertificates, LinkCertificatesArgs
from components.region import Region, RegionArgs
from components.settings.running import given_passwords, given_receivers, load
from components.settings.values import duration_seconds
from components.topology import Users, UsersArgs

settings = load()
context = Context(
    pulumi.get_project(), pulumi.get_stack(), settings.domain, settings.namespace, record="orders"
)
refuse_large(context, settings)

# What all regions share.
authority = CertificateAuthority(
    "ca", CertificateAuthorityArgs("Orders CA", duration_seconds(settings.tls.ca_validity) // 3600)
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
)
certificates = LinkCertificates(
    "links", LinkCertificatesArgs(settings.links, authority, settings.tls)
)

# Each step needs what the one before found of all regions: addresses they leave by, then their entries.
regions = {
    name: Region(name, RegionArgs(context, spec, settings.mesh))
    for name, spec in settings.regions.items()
}
receivers = given_receivers(settings.monitoring)
joined = Joined(context, settings, regions, authority, users, certificates, receivers)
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
    pulumi.export(name, pulumi.Output.concat(region.endpoint.host, ":", str(region.endpoint.port)))
pulumi.export("ca", authority.certificate)
