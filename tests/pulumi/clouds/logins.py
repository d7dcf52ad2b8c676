"""The commands by which the kubeconfigs of EKS, AKS and GKE sign in."""

import json

from tests.lab.waiting import poll_until
from warren.lab.apiserver import ApiServer
from warren.lab.pki import CertificateAuthority

_COMMANDS = {"aws": "aws", "azure-native": "kubelogin", "gcp": "gke-gcloud-auth-plugin"}
_ADMINISTRATOR = ("admin", "system:masters")


class Logins:
    """Scripts that print a client certificate. `kubelogin` is told no cluster, so regions trust one CA."""

    def __init__(self, directory):
        self._directory = directory
        self._authority = CertificateAuthority(directory / "pki", "logins")
        self.sign_in_as_administrator()

    def admit_to(self, region):
        """Has a region's API server trust the logins. The server reads its changed file by itself."""
        with (region.paths.pki / "ca.crt").open("a") as trusted:
            trusted.write(self._authority.certificate_file.read_text())
        client = self._directory / region.place.region
        client.mkdir()
        for file in (region.paths.pki / "ca.crt", *self._issue(*_ADMINISTRATOR)):
            (client / file.name).symlink_to(file)
        api = ApiServer(region.place.namespace_name, region.place.node_ip, client)
        poll_until(lambda: api.get("/api/v1/nodes"))

    def sign_in_as_administrator(self):
        for package in _COMMANDS:
            self.sign_in(package, *_ADMINISTRATOR)

    def sign_in(self, package, user, group):
        certificate, key = self._issue(user, group)
        credential = {
            "apiVersion": "client.authentication.k8s.io/v1beta1",
            "kind": "ExecCredential",
            "status": {
                "clientCertificateData": certificate.read_text(),
                "clientKeyData": key.read_text(),
            },
        }
        self._write_command(package, f"printf %s '{json.dumps(credential)}'")

    def refuse(self, package):
        self._write_command(package, "echo 'the cloud does not answer' >&2; exit 1")

    def _issue(self, user, group):
        return self._authority.issue(user, user, group)

    def _write_command(self, package, script):
        command = self._directory / _COMMANDS[package]
        command.write_text(f"#!/bin/sh\n{script}\n")
        command.chmod(0o755)
