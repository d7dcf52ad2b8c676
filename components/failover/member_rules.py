"""What a cluster needs to be a member of a `Failover`."""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

import pulumi

from warren.components.failover.group import FailoverGroup
from warren.components.rabbitmq.certificates import CertificateAuthority
from warren.components.regions.backups import assume_storage
from warren.components.settings import Settings
from warren.components.settings.keywords.as_stack_file import StackArguments
from warren.components.settings.models.fence import MIN_FENCING_SERIES
from warren.components.settings.models.peer_record import PeerRecord
from warren.components.settings.validation.model import Finding
from warren.components.state.identity import Identity


def validate_member(
    failover: FailoverGroup,
    identity: Identity,
    own: Settings,
    authority: CertificateAuthority | None,
    opts: pulumi.ResourceOptions | None,
) -> Iterator[Finding]:
    """Reports why a cluster can't be a member. `own` are its settings as a cluster by itself."""
    region = identity.name
    yield from _validate_name(failover, identity)
    broker = own.regions[region].broker
    if not broker.is_at_least(*MIN_FENCING_SERIES):
        series = ".".join(map(str, MIN_FENCING_SERIES))
        yield (
            "failover",
            f"needs RabbitMQ {series} or later, and {region} has {broker.version}; upgrade it in an update "
            "of its own first",
        )
    peers = select_peers(failover, region)
    others = {
        **{name: (peer.domain, peer.namespace) for name, peer in peers.items()},
        **{
            name: (cluster.settings.domain, cluster.settings.namespace)
            for name, cluster in failover.regions.items()
        },
    }
    for name, values in others.items():
        for key, theirs in zip(("domain", "namespace"), values, strict=True):
            if theirs not in (None, getattr(own, key)):
                yield key, f"the member {name} has '{theirs}', and all members need the same"
    yield from _validate_authority(failover, identity, authority)
    for name, cluster in list(failover.regions.items())[:1]:
        if (own.backup is None) != (cluster.settings.backup is None):
            yield (
                "backup",
                f"only one of {name} and {region} has it, and the messages of a primary are backed up by its "
                "standby; pass backup and backup_password to all members",
            )
    yield from _find_contradictions(failover, peers)
    awaited = opts.depends_on if opts else None
    for name, cluster in failover.clusters.items():
        if cluster is awaited or (isinstance(awaited, Sequence) and cluster in awaited):
            yield (
                "opts",
                f"depends_on has {name}, which needs the address of {region}, so each would wait for the "
                "other; remove it. Members restart in turn by themselves",
            )


def select_peers(failover: FailoverGroup, region: str) -> dict[str, PeerRecord]:
    """Returns the members that a cluster knows by their records."""
    return {name: peer for name, peer in failover.peers.items() if name != region}


def _validate_name(failover: FailoverGroup, identity: Identity) -> Iterator[Finding]:
    region = identity.name
    members = failover.dr.voters
    if region in failover.clusters:
        yield (
            "failover",
            f"already has a member '{region}'; each Failover is for one set of clusters",
        )
    elif region not in members and identity.given_name in members:
        yield (
            "failover",
            f"a renamed cluster keeps its first name; write '{region}' in the Failover",
        )
    elif region not in members:
        yield (
            "failover",
            f"has no role for '{region}' (members: {', '.join(members)}); add the name to its standby",
        )


def _validate_authority(
    failover: FailoverGroup, identity: Identity, authority: CertificateAuthority | None
) -> Iterator[Finding]:
    for name, cluster in list(failover.regions.items())[:1]:
        if authority is not cluster.authority:
            advice = f"pass authority={name.replace('-', '_')}.authority"
            if identity.urns:
                advice = (
                    f"{identity.name} is running, and its clients trust its CA: create it first, and pass "
                    f"its authority to {name}"
                )
            yield "authority", f"all members need the CA of {name}; {advice}"


def _find_contradictions(
    failover: FailoverGroup, peers: Mapping[str, PeerRecord]
) -> Iterator[Finding]:
    dr = failover.dr
    for name, peer in peers.items():
        if peer.epoch == dr.epoch and peer.primary not in (None, dr.primary):
            yield (
                "failover",
                f"the stack of {name} has {peer.primary} as the primary at epoch {dr.epoch}, and this one "
                f"has {dr.primary}. Write the same roles in both; to fail over, write epoch={dr.epoch + 1}",
            )


def add_members(failover: FailoverGroup, parser: StackArguments, own: Settings) -> Settings:
    """Returns a cluster's settings with the other members as regions, after the rules between regions."""
    region = own.dr.primary
    spec = own.regions[region]
    regions = {**failover.describe_regions(spec), region: spec}
    values = {
        **{key: getattr(own, key) for key in own.model_fields_set - {"links", "broker"}},
        "regions": regions,
        "dr": failover.dr,
        "tls": own.tls.model_copy(update={"link_generations": failover.link_generations}),
    }
    dummies = [("regions", name) for name in regions.keys() - {region, *failover.clusters}]
    names = {"dr.": "the Failover's "}
    if own.backup is not None:
        values["backup"] = assume_storage(own.backup, region, regions)
    return replace(
        parser, others=values, names={**names, **parser.names}, unreported=dummies
    ).parse({})


def compute_ca_digest(certificate: str) -> str:
    """Returns the digest of a CA certificate (PEM), whatever its line ends."""
    return hashlib.sha256("".join(certificate.split()).encode()).hexdigest()[:16]


def find_other_authorities(
    peers: Mapping[str, PeerRecord], digest: str | None
) -> Iterator[Finding]:
    """Reports the members in other stacks that have another CA. A new CA has no digest."""
    for name, peer in peers.items():
        if digest is None or peer.ca_digest not in (None, digest):
            yield (
                "authority",
                f"is not the CA of {name}, so the two could not connect. Put that CA's certificate and key "
                "into this stack's config, and pass both to CertificateAuthority",
            )
