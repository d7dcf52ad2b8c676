"""A real S3-compatible server, versitygw, on the lab's WAN. Its objects are files, which tests can damage."""

import contextlib
import secrets
import socket
import subprocess

from tests.lab.waiting import poll_until
from warren.lab.parts import build_cached, cache_root, run_logged
from warren.lab.pki import CertificateAuthority

VERSION = "v1.12.0"
BUCKET = "backups"
PORT = 7070


def _build_versitygw():
    def make(target, log):
        flags = ["-trimpath", "-gcflags=all=-dwarf=false", "-ldflags=-s -w"]
        module = f"github.com/versity/versitygw/cmd/versitygw@{VERSION}"
        run_logged(["env", f"GOBIN={target}", "go", "install", *flags, module], log, target)

    return (
        build_cached(cache_root(), f"versitygw-{VERSION}", make, print, "versitygw") / "versitygw"
    )


@contextlib.contextmanager
def s3_server(lab, directory):
    """Gives the settings for `backup.to.s3`, and the content of the Secret that they name."""
    host = lab.state().place("east").gateway
    authority = CertificateAuthority(directory / "pki", "s3")
    certificate, key = authority.issue("tls", "s3", addresses=[host])
    (directory / "data" / BUCKET).mkdir(parents=True, exist_ok=True)
    user, password = "backup", secrets.token_hex(16)
    command = [
        _build_versitygw(),
        "--port",
        f"{host}:{PORT}",
        "--cert",
        certificate,
        "--key",
        key,
        "--quiet",
    ]
    with subprocess.Popen(
        [*command, "posix", directory / "data"],
        env={"ROOT_ACCESS_KEY": user, "ROOT_SECRET_KEY": password},
        stdout=subprocess.DEVNULL,
    ) as server:
        try:
            poll_until(lambda: socket.create_connection((host, PORT))).close()
            settings = {
                "bucket": BUCKET,
                "endpoint": f"https://{host}:{PORT}",
                "ca": authority.certificate_file.read_text(),
                "secret_name": "s3",
            }
            yield settings, {"AWS_ACCESS_KEY_ID": user, "AWS_SECRET_ACCESS_KEY": password}
        finally:
            server.terminate()
