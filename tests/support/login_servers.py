"""Servers that check logins for the brokers, outside all regions: OpenLDAP, and one for the HTTP backend."""

from __future__ import annotations

import contextlib
import http.server
import socket
import subprocess
import threading
import uuid
from collections.abc import Generator
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import parse_qsl

from tests.lab.waiting import poll_until

SUFFIX = "dc=example,dc=com"
PEOPLE = f"ou=people,{SUFFIX}"
GROUP = f"cn=mq-users,ou=groups,{SUFFIX}"
LOOKUP_DN = f"cn=rabbitmq,{SUFFIX}"
NON_MEMBER = "visitor"


@dataclass(frozen=True)
class LoginServer:
    """A server, the keys of rabbitmq.conf that name it, and a user that it lets in."""

    backend: str
    port: int
    conf_keys: dict[str, str | int]
    user: str
    password: str


@contextlib.contextmanager
def serving_http_logins(host: str) -> Generator[LoginServer]:
    user, password = "from-http", uuid.uuid4().hex

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            form = dict(parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
            allowed = form["username"] == user and (
                self.path != "/user" or form.get("password") == password
            )
            self.send_response(200)
            self.end_headers()
            self.wfile.write(b"allow" if allowed else b"deny")

        def log_message(self, format: str, *args: object) -> None:
            pass

    with http.server.ThreadingHTTPServer((host, 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        conf_keys: dict[str, str | int] = {"auth_http.http_method": "post"}
        for path in ("user", "vhost", "resource", "topic"):
            conf_keys[f"auth_http.{path}_path"] = f"http://{host}:{server.server_port}/{path}"
        try:
            yield LoginServer("http", server.server_port, conf_keys, user, password)
        finally:
            server.shutdown()


def unpack_slapd(root: Path) -> None:
    """Unpacks Debian's OpenLDAP and the libraries that it lacks; installed, it would become a service."""
    (root / "partial").mkdir(parents=True)
    (root / "lists").mkdir()
    apt = ["apt-get", "-qy", "-o", f"Dir::Cache::Archives={root}"]
    apt += ["-o", f"Dir::State::Lists={root}/lists", "-o", "Debug::NoLocking=true"]
    download = ["install", "--download-only", "--reinstall", "--no-install-recommends", "slapd"]
    for arguments in (["update"], download):
        subprocess.run([*apt, *arguments], check=True)
    for package in root.glob("*.deb"):
        subprocess.run(["dpkg-deb", "--extract", package, root], check=True)


@contextlib.contextmanager
def serving_ldap_logins(
    host: str, directory: Path, certificate: Path | None = None
) -> Generator[LoginServer]:
    """Serves a member of `GROUP`, and `NON_MEMBER` and `LOOKUP_DN` with the same password.

    Args:
        certificate: for TLS, the path of the server's .crt and .key without that suffix.
    """
    user, password, root = "from-ldap", uuid.uuid4().hex, directory / "openldap"
    unpack_slapd(root)
    configuration = directory / "slapd.conf"
    tls = f'TLSCertificateFile "{certificate}.crt"\nTLSCertificateKeyFile "{certificate}.key"\n'
    configuration.write_text(
        f'include "{root}/etc/ldap/schema/core.schema"\n{tls if certificate else ""}'
        f'database ldif\ndirectory "{directory}"\nsuffix {SUFFIX}\n'
    )
    slapd = root / "usr/sbin/slapd"
    libraries = {"LD_LIBRARY_PATH": ":".join(map(str, root.glob("**/lib/*-linux-gnu")))}
    entries = _write_entries(user, password).encode()
    subprocess.run(
        [slapd, "-T", "add", "-f", configuration], input=entries, env=libraries, check=True
    )
    with socket.create_server((host, 0)) as free:
        port = free.getsockname()[1]
    conf_keys: dict[str, str | int] = {
        "auth_ldap.servers.1": host,
        "auth_ldap.port": port,
        "auth_ldap.user_dn_pattern": f"uid=${{username}},{PEOPLE}",
        "auth_ldap.use_ssl": "true" if certificate else "false",
        "auth_ldap.queries.vhost_access": f'{{in_group, "{GROUP}"}}',
    }
    url = f"{'ldaps' if certificate else 'ldap'}://{host}:{port}"
    # With -d it stays in the foreground.
    with subprocess.Popen(
        [slapd, "-d", "0", "-f", configuration, "-h", url], env=libraries
    ) as server:
        try:
            poll_until(lambda: socket.create_connection((host, port))).close()
            yield LoginServer("ldap", port, conf_keys, user, password)
        finally:
            server.terminate()


def _write_entries(member: str, password: str) -> str:
    person = f"objectClass: person\nsn: x\nuserPassword: {password}"
    entries = {
        SUFFIX: "objectClass: organization\nobjectClass: dcObject\no: example\ndc: example",
        PEOPLE: "objectClass: organizationalUnit\nou: people",
        f"ou=groups,{SUFFIX}": "objectClass: organizationalUnit\nou: groups",
        LOOKUP_DN: f"{person}\ncn: rabbitmq",
        **{
            f"uid={name},{PEOPLE}": f"{person}\nobjectClass: uidObject\ncn: {name}\nuid: {name}"
            for name in (member, NON_MEMBER)
        },
        GROUP: f"objectClass: groupOfNames\ncn: mq-users\nmember: uid={member},{PEOPLE}",
    }
    return "".join(f"dn: {name}\n{attributes}\n\n" for name, attributes in entries.items())
