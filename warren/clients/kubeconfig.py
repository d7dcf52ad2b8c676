"""Reads the API server's address and the credentials of a context from a kubeconfig.

Exec plugins and other ways to log in are run by the official client. Its own connections are not used: they
refuse CAs without key identifiers, have no limit for the TLS handshake, and leave keys in temporary files.
"""

from __future__ import annotations

import base64
import binascii
import contextlib
import os
import shutil
import ssl
import tempfile
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any, cast
from urllib.parse import urlsplit

import yaml

from warren.clients.tls import create_tls_context
from warren.components.shared.kubeconfig import is_kubeconfig_content
from warren.errors import WarrenError
from warren.project.suggestions import suggest_command, suggest_kubectl
lazy from warren.clients import pools

_POOL = 64
"""Parallel connections to one server: as many as resources are deployed at a time."""

_PLAIN_USER = {
    "client-certificate",
    "client-certificate-data",
    "client-key",
    "client-key-data",
    "token",
    "tokenFile",
    "username",
    "password",
}


class MissingContextError(WarrenError):
    """The kubeconfig or its context does not exist. The remedy names the stack file's keys."""


@dataclass(frozen=True)
class ApiAccess:
    """Access to an API server.

    Attributes:
        server: its URL, without a trailing slash.
        pool: urllib3's connections to it.
        headers: returns the current authentication headers.
        tls: TLS context with the CA and client certificate; None without TLS.
        server_name: name in its certificate, if it differs from the host.
        proxy: URL of the HTTP proxy, if there is one.
    """

    server: str
    pool: Any
    headers: Callable[[], dict[str, str]]
    tls: ssl.SSLContext | None
    server_name: str | None = None
    proxy: str | None = None


def load_access(kubeconfig: str | None, context: str, directory: Path) -> ApiAccess:
    """Reads the address, the CA and the credentials of a context.

    Args:
        kubeconfig: path (relative to `directory`) or content; None for the user's.

    Raises:
        WarrenError: the file can't be read, or has no such context.
    """
    content, base = _load_kubeconfig(kubeconfig or _find_file_of(context, directory), directory)
    contexts = _index_by_name(content, "contexts", "context")
    if context not in contexts:
        shown = (
            "in the settings" if kubeconfig and is_kubeconfig_content(kubeconfig) else kubeconfig
        )
        raise MissingContextError(
            f"The kubeconfig {shown or 'of the user'} has no context '{context}' "
            f"(it has: {', '.join(contexts) or 'none'}).",
            "Correct warren:regions.<region>.context, or the kubeconfig that it names.",
            exit_code=2,
        )
    chosen = contexts[context]
    cluster = _index_by_name(content, "clusters", "cluster").get(str(chosen.get("cluster")), {})
    user = _index_by_name(content, "users", "user").get(str(chosen.get("user")), {})
    _check_exec_plugin(user, context)
    try:
        if set(user) - _PLAIN_USER:
            return _build_access(cluster, base, *_run_exec_plugin(content, context, base))
        shown = (
            _read_data_or_file(user, "client-certificate", base),
            _read_data_or_file(user, "client-key", base),
        )
        return _build_access(cluster, base, lambda: _build_auth_headers(user, base), shown)
    except (OSError, ValueError, KeyError) as error:
        where = _ContextReference(context, locate_file(kubeconfig, directory))
        raise WarrenError(
            f"Cannot use the credentials of context '{context}' ({_describe_error(error)}).",
            f"Fix the kubeconfig, and test it with {suggest_kubectl(where, '', 'version')}.",
            exit_code=2,
        ) from None


def _find_file_of(context: str, directory: Path) -> str | None:
    """Returns the file with a context, if KUBECONFIG lists several."""
    files = [file for file in os.environ.get("KUBECONFIG", "").split(os.pathsep) if file]
    for file in files if len(files) > 1 else ():
        with contextlib.suppress(WarrenError):
            if context in list_contexts(file, directory):
                return file
    return None


def read_current_context(kubeconfig: str | None, directory: Path) -> str:
    """Returns a kubeconfig's current context; "" if it has none. Arguments as for `load_access`."""
    return str(_load_kubeconfig(kubeconfig, directory)[0].get("current-context") or "")


def list_contexts(kubeconfig: str | None, directory: Path) -> list[str]:
    """Returns the contexts of a kubeconfig, in its order. Arguments as for `load_access`.

    Raises:
        WarrenError: the file can't be read.
    """
    return list(_index_by_name(_load_kubeconfig(kubeconfig, directory)[0], "contexts", "context"))


def read_context_namespace(kubeconfig: str | None, context: str, directory: Path) -> str:
    """Returns the default namespace of a context; "" without one. Otherwise as `list_contexts`."""
    contexts = _index_by_name(_load_kubeconfig(kubeconfig, directory)[0], "contexts", "context")
    return str(contexts.get(context, {}).get("namespace") or "")


def _check_exec_plugin(user: Mapping[str, Any], context: str) -> None:
    """Checks that the exec plugin exists: the Kubernetes client would only log that, and go on without."""
    command = (user.get("exec") or {}).get("command")
    if command and shutil.which(str(command)) is None:
        raise WarrenError(
            f"Context '{context}' needs the command '{command}' to log in, which is not on PATH.",
            "Install it (aws: the AWS CLI, kubelogin: for AKS, gke-gcloud-auth-plugin: for GKE).",
            exit_code=2,
        )


def _index_by_name(content: Mapping[str, Any], key: str, inner: str) -> dict[str, dict[str, Any]]:
    items = cast("list[dict[str, Any]]", content.get(key) or [])
    return {str(item.get("name")): item.get(inner) or {} for item in items}


def _build_access(
    cluster: Mapping[str, Any],
    base: Path,
    headers: Callable[[], dict[str, str]],
    shown: tuple[bytes | None, bytes | None],
) -> ApiAccess:
    server = str(cluster["server"]).rstrip("/")
    name, proxy = cluster.get("tls-server-name"), _choose_proxy(cluster, server)
    options: dict[str, Any] = {"maxsize": _POOL}
    tls = None
    if server.startswith("https:"):
        verified = not cluster.get("insecure-skip-tls-verify")
        tls = _build_tls_context(
            _read_data_or_file(cluster, "certificate-authority", base), shown, verified=verified
        )
        options["ssl_context"] = tls
        if name:
            options |= {"server_hostname": name, "assert_hostname": name}
    manager = pools.create_pools(proxy, **options)
    return ApiAccess(server, manager, headers, tls, name or None, proxy)


def _choose_proxy(cluster: Mapping[str, Any], server: str) -> str | None:
    """Returns the cluster's own proxy, or the environment's (HTTPS_PROXY, NO_PROXY)."""
    url, found = urlsplit(server), str(cluster.get("proxy-url") or pools.find_proxy(server))
    if not found:
        return None
    scheme, given, _ = found.partition("://")
    if given and scheme not in ("http", "https"):
        where = "proxy-url" if cluster.get("proxy-url") else f"{url.scheme.upper()}_PROXY"
        raise WarrenError(
            f"The proxy {scheme}://... in {where} is no HTTP proxy, and warren's commands have no SOCKS.",
            f"Name an HTTP proxy in {where}. Or forward the API's port, as by `ssh -L 6443:{url.hostname}:"
            f"{url.port or 443} BASTION`, and give the kubeconfig's cluster "
            "`server: https://127.0.0.1:6443` and "
            f"`tls-server-name: {cluster.get('tls-server-name') or url.hostname}`, without {where}.",
            exit_code=2,
        )
    return found if given else f"http://{found}"


def _build_auth_headers(user: Mapping[str, Any], base: Path) -> dict[str, str]:
    if file := user.get("tokenFile"):
        # Read each time: whoever renews the token writes it there.
        return {"Authorization": f"Bearer {(base / file).read_text().strip()}"}
    if token := user.get("token"):
        return {"Authorization": f"Bearer {token}"}
    if name := user.get("username"):
        both = f"{name}:{user.get('password', '')}".encode()
        return {"Authorization": f"Basic {base64.b64encode(both).decode()}"}
    return {}


def _describe_error(error: OSError | ValueError | KeyError) -> str:
    if isinstance(error, KeyError):
        return f"{error.args[0]} is missing"
    if isinstance(error, OSError) and error.strerror:
        return f"{error.filename or 'a file'}: {error.strerror}"
    return str(error)


def _read_data_or_file(given: Mapping[str, Any], key: str, base: Path) -> bytes | None:
    if data := given.get(f"{key}-data"):
        try:
            return base64.b64decode(data, validate=True)
        except binascii.Error:
            raise ValueError(f"{key}-data is not valid base64") from None
    return (base / str(given[key])).expanduser().read_bytes() if given.get(key) else None


def _build_tls_context(
    authority: bytes | None, shown: tuple[bytes | None, bytes | None], *, verified: bool
) -> ssl.SSLContext:
    context = create_tls_context(authority.decode() if authority else None)
    if not verified:
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
    certificate, key = shown
    if certificate is not None:
        # OpenSSL reads them from a file only; it has mode 0600 and is gone at once.
        with tempfile.NamedTemporaryFile() as file:
            file.write(certificate + b"\n" + (key or b""))
            file.flush()
            context.load_cert_chain(file.name)
    return context


def _run_exec_plugin(
    content: dict[str, Any], context: str, base: Path
) -> tuple[Callable[[], dict[str, str]], tuple[bytes | None, bytes | None]]:
    """Runs an exec plugin. Returns a source of headers with a fresh token, and a certificate with its key."""
    from kubernetes import client, config

    settings = client.Configuration()
    # Its loader looks for what the file names below the working directory if it is not told.
    loader = cast("Any", config.kube_config).KubeConfigLoader(
        config_dict=content, active_context=context, config_base_path=str(base)
    )
    try:
        loader.load_and_set(settings)
    except config.ConfigException:
        raise ValueError("it is incomplete, or names a file that does not exist") from None

    def headers() -> dict[str, str]:
        token = cast("Any", settings).get_api_key_with_prefix("BearerToken", "authorization")
        return {"Authorization": token} if token else {}

    def content_of(file: str | None) -> bytes | None:
        return Path(file).read_bytes() if file else None

    return headers, (content_of(settings.cert_file), content_of(settings.key_file))


@dataclass
class _ContextReference:
    context: str
    kubeconfig_file: Path | None


def locate_file(kubeconfig: str | None, directory: Path) -> Path | None:
    """Finds the file that a region names; None for the user's own kubeconfig, and for content."""
    if not kubeconfig or is_kubeconfig_content(kubeconfig):
        return None
    return directory / Path(kubeconfig).expanduser()


def _load_kubeconfig(kubeconfig: str | None, directory: Path) -> tuple[dict[str, Any], Path]:
    base = directory
    if kubeconfig and is_kubeconfig_content(kubeconfig):
        text, shown = kubeconfig, "in the settings"
    else:
        given = (
            kubeconfig or os.environ.get("KUBECONFIG", "").split(os.pathsep)[0] or "~/.kube/config"
        )
        file = Path(given).expanduser()
        file = file if file.is_absolute() else directory / file
        shown, base = str(file), file.parent
        try:
            text = file.read_text()
        except OSError as error:
            raise MissingContextError(
                f"Cannot read the kubeconfig {file} ({error.strerror}).",
                "Correct warren:regions.<region>.kubeconfig. If it is the lab's, start the lab: "
                f"{suggest_command('python -m lab up')}.",
                exit_code=2,
            ) from None
    try:
        content = yaml.safe_load(text)
    except yaml.YAMLError as error:
        mark = getattr(error, "problem_mark", None)
        where = f" (line {mark.line + 1}, column {mark.column + 1})" if mark else ""
        raise WarrenError(
            f"The kubeconfig {shown} is not valid YAML{where}.", "Fix it.", 2
        ) from None
    if not isinstance(content, dict):
        raise WarrenError(f"The kubeconfig {shown} is empty.", "Fix it.", 2)
    return cast("dict[str, Any]", content), base
