"""Lets time pass for the certificates of a stack."""

import json
from datetime import UTC, datetime, timedelta

from tests.support.aged_certificates import age_certificate

SIGNED = "tls:index/locallySignedCert:LocallySignedCert"


def deploy_aged_certificates(run_pulumi, prefix: str, left: timedelta) -> datetime:
    """Deploys certificates with so much time left, and returns their end.

    Args:
        run_pulumi: takes a command's arguments and `stdin`, and returns what the command prints.
    """

    def export_state():
        return json.loads(run_pulumi("stack", "export", "--show-secrets"))

    aged: dict[str, dict[str, str]] = {}
    state = export_state()
    for item in state["deployment"]["resources"]:
        if item["type"] == SIGNED and item["urn"].rpartition("::")[2].startswith(prefix):
            key = json.loads(item["inputs"]["caPrivateKeyPem"]["plaintext"])
            aged[item["urn"]] = age_certificate(item["outputs"]["certPem"], key, left)
            # The provider goes by the dates in the state, so this `up` does not renew it yet.
            item["outputs"]["certPem"] = aged[item["urn"]]["certPem"]
    run_pulumi("stack", "import", stdin=json.dumps(state))
    run_pulumi("up", "--yes", "--skip-preview")
    state = export_state()
    for item in state["deployment"]["resources"]:
        item.get("outputs", {}).update(aged.get(item["urn"], {}))
    run_pulumi("stack", "import", stdin=json.dumps(state))
    return max(datetime.fromisoformat(item["validityEndTime"]) for item in aged.values())


def date_certificates(stack, left: timedelta) -> None:
    """Lets them end after so much time, by the state's file. An import would drop pending operations."""
    file = stack.site.directory / "state/.pulumi/stacks" / stack.directory.name / "dev.json"
    state = json.loads(file.read_text())
    for item in state["checkpoint"]["latest"]["resources"]:
        if item["type"] == SIGNED:
            item["outputs"]["validityEndTime"] = (datetime.now(UTC) + left).isoformat()
    file.write_text(json.dumps(state))
