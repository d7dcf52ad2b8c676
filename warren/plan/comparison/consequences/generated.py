"""Consequences of changes to passwords, keys and certificates."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from warren.plan.comparison.consequences.model import Consequence, ConsequenceRule, ResourceChange


def _describe_password_change(change: ResourceChange) -> Iterator[Consequence]:
    if change.name.endswith("-cookie"):
        if change.kind == "replaced":
            yield Consequence(
                "Running brokers get the new Erlang cookie, and their shovels and federation links reconnect."
            )
    elif change.is_deleted and not change.name.endswith("-digest-salt"):
        now = "it is replaced" if change.kind == "replaced" else "its user is removed"
        yield Consequence(f"Clients with this password are refused: {now}.", is_dangerous=True)


def _describe_certificate_change(change: ResourceChange) -> Iterator[Consequence]:
    if change.type.endswith("SelfSignedCert") and _is_for_inter_node_tls(change):
        if change.kind == "replaced":
            yield Consequence(
                "The CA for inter-node TLS changes. Until all brokers of the region have loaded "
                "it, a broker that restarts or loses its connections can't rejoin the cluster.",
                is_dangerous=True,
            )
    elif change.is_deleted and change.type.endswith("SelfSignedCert"):
        yield Consequence(
            "The stack's CA is replaced with all its certificates. Clients that do not trust the "
            "new CA can't connect.",
            is_dangerous=True,
        )
    elif change.kind == "replaced" and change.type.endswith("LocallySignedCert"):
        signer = (
            "the region's CA for inter-node TLS"
            if _is_for_inter_node_tls(change)
            else "the stack's CA"
        )
        yield Consequence(
            f"A new certificate is issued by {signer}. Brokers load it without a restart."
        )


def _is_for_inter_node_tls(change: ResourceChange) -> bool:
    """Returns whether it is for a region's inter-node TLS (`components/rabbitmq/broker/distribution.py`)."""
    return change.name.endswith(("-distribution", "-distribution-ca"))


def _describe_private_key_change(change: ResourceChange) -> Iterator[Consequence]:
    if change.is_deleted and change.name == "ca":
        yield Consequence(
            "The private key of the stack's CA is lost: it can't issue certificates any more.",
            is_dangerous=True,
        )


def _describe_request_change(change: ResourceChange) -> Iterator[Consequence]:
    """Clients may still use a name that is removed from a certificate."""
    if change.kind == "removed":
        return
    old, new = (set(side.get("dnsNames") or []) for side in (change.old, change.new))
    gone = sorted(name for name in old - new if "." in name and not name.startswith("("))
    public = [name for name in gone if ".svc." not in f"{name}."]
    if change.kind == "replaced" and public:
        yield Consequence(
            f"The certificate no longer contains {', '.join(public)}: clients that use this name "
            "fail to verify it.",
            is_dangerous=True,
        )


GENERATED_RULES: Mapping[str, ConsequenceRule] = {
    "random:index/randomPassword:RandomPassword": _describe_password_change,
    "tls:index/certRequest:CertRequest": _describe_request_change,
    "tls:index/privateKey:PrivateKey": _describe_private_key_change,
    "tls:index/locallySignedCert:LocallySignedCert": _describe_certificate_change,
    "tls:index/selfSignedCert:SelfSignedCert": _describe_certificate_change,
}
"""Rules by type."""
