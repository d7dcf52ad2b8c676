"""OpenTofu and the Terraform providers that pulumi-aws and pulumi-gcp are bridges over, from conda-forge."""

import platform
import shutil
import subprocess

from warren.lab import conda_forge
from warren.lab.conda_forge import Build, Package
from warren.lab.parts import build_cached, cache_root


def _pin(name, version, build, sha256):
    return Package(name, version, {"x86_64": Build(build, sha256)})


TOFU = _pin(
    "opentofu",
    "1.11.5",
    "ha770c72_0",
    "e960bb0f76a530a78c50a36f9e4cbfc69c64dcf2162382a1d250afa7f8dca27b",
)
PROVIDERS = {
    "aws": _pin(
        "terraform-provider-aws",
        "6.46.0",
        "h520bb56_0",
        "63a69da2df254f8d5c4ce76162ad9b1f56f065877875d35cf95828fa5e6af7a7",
    ),
    "google": _pin(
        "terraform-provider-google",
        "7.33.0",
        "h520bb56_0",
        "d24a275c1af2fceca4ec73173a7dd86726eb3bf6303c2ba982dc18bb0b80bd35",
    ),
}
PACKAGES = (TOFU, *PROVIDERS.values())
HOME = cache_root() / "-".join(["opentofu", *(package.version for package in PACKAGES)])


def find_missing():
    """What this machine lacks, as one line; None if it lacks nothing."""
    if platform.system() != "Linux":
        return "Linux is needed, for a network namespace"
    for program, package in (("unshare", "util-linux"), ("ip", "iproute2")):
        if not shutil.which(program):
            return f"{program} is not on PATH; install {package}"
    if subprocess.run(isolate("true"), capture_output=True, check=False).returncode:
        return "this user may not create a network namespace; run it as root"
    return None


def isolate(*command):
    """The command in a network namespace that has loopback and nothing else."""
    script = 'ip link set lo up && exec "$@"'
    return ["unshare", "--map-root-user", "--net", "sh", "-c", script, "sh", *command]


def install():
    """Downloads the packages into `HOME` unless they are there; raises a `LabError` if that fails."""
    build_cached(
        HOME.parent,
        HOME.name,
        lambda target, _log: conda_forge.unpack_packages(PACKAGES, target),
        lambda text: print(text, flush=True),
        f"OpenTofu and two providers from {conda_forge.CHANNEL} (1.6 GB unpacked)",
        ("downloading", "downloaded"),
    )
