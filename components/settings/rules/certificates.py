"""Rules between certificates and the regions' roles, names and alerts."""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.settings.models.broker.certificates import OwnCertificate
from warren.components.settings.models.stack import Settings
from warren.components.settings.validation.model import Finding, Loc
from warren.components.settings.values import duration_ms
from warren.components.shared.argument_names import is_stack_shaped, name_key


def validate_certificate_names(settings: Settings) -> Iterator[Finding]:
    """Reports names whose clients trust the stack's CA only."""
    used_by = {
        f"{region}.{settings.domain}": "links between regions" for region in settings.regions
    }
    used_by[f"rabbitmq.{settings.namespace}.svc"] = "clients inside the cluster"
    common = settings.broker.certificate
    for region, spec in settings.regions.items():
        names = spec.broker.certificate.names if spec.broker.certificate else []
        prefix: Loc = () if common and common.names == names else ("regions", region)
        for number, name in enumerate(names):
            if name in used_by:
                yield (
                    (*prefix, "broker", "certificate", "names", number),
                    f"{used_by[name]} verify {name} with the stack's CA; use another name",
                )


def validate_standby_certificates(settings: Settings) -> Iterator[Finding]:
    """Reports standby regions whose certificate applications would refuse after a failover."""
    primary = settings.dr.primary
    if primary not in settings.regions:
        return
    wanted = settings.regions[primary].broker.certificate
    for region, spec in settings.regions.items():
        if region in settings.dr.standby and _client_trust_settings(
            spec.broker.certificate
        ) != _client_trust_settings(wanted):
            yield (
                ("regions", region, "broker", "certificate"),
                f"applications could not connect after a failover from {primary}; give both regions a "
                "certificate with the same first name and the same ca, which may hold several CAs",
            )


def _client_trust_settings(
    certificate: OwnCertificate | None,
) -> tuple[list[str], str | None] | None:
    return None if certificate is None else (certificate.names[:1], certificate.ca)


def validate_standby_client_ca(settings: Settings) -> Iterator[Finding]:
    """Reports standby regions that would refuse the primary's client certificates after a failover."""
    primary = settings.regions.get(settings.dr.primary)
    if primary is None or primary.broker.client_ca is None:
        return
    for region, spec in settings.regions.items():
        if region in settings.dr.standby and spec.broker.client_ca is None:
            remedy = "write it under warren:broker" if is_stack_shaped() else "give all members one"
            yield (
                ("regions", region, "broker", "client_ca"),
                f"missing, so client certificates would be refused after a failover; {remedy}",
            )


def find_late_certificate_alert(settings: Settings) -> Iterator[Finding]:
    """Reports an alert on certificates that would fire before an `up` renews them."""
    renewed, monitoring = settings.tls.renew_before, settings.monitoring
    alert = monitoring.thresholds.certificate
    if monitoring.kind != "none" and duration_ms(alert) > duration_ms(renewed):
        yield (
            ("monitoring", "thresholds", "certificate"),
            f"{alert} is longer than tls.renew_before ({renewed}), so the alert would fire before an "
            f"`up` renews the certificate; write {renewed} or less, or raise tls.renew_before",
        )


def validate_server_generations(settings: Settings) -> Iterator[Finding]:
    for name in sorted(set(settings.tls.server_generations) - set(settings.regions)):
        yield ("tls", "server_generations", name), f"there is no region '{name}'; remove the key"


def list_certificate_warnings(settings: Settings) -> Iterator[str]:
    """Yields what keeps applications from verifying a certificate of a public CA, which has no `ca`."""
    for region, spec in settings.regions.items():
        own = spec.broker.certificate
        if own is None or own.ca is not None:
            continue
        key = name_key(
            "broker.certificate"
            if own == settings.broker.certificate
            else f"regions.{region}.broker.certificate"
        )
        if private := [
            one for one in own.host_names(settings.domain) if one.endswith((".internal", ".local"))
        ]:
            yield (
                f"{key}: no public CA signs a name under {private[0]}; write a `domain` or `names` of your "
                "own, or the `ca` of a private issuer"
            )
        else:
            yield (
                f"{key}.ca: missing, so the `ca.crt` of users' Secrets does not verify `global-uri`; let "
                "applications use the system's CAs for that, or write the root certificate of your CA here"
            )
