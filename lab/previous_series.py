"""What the image of RabbitMQ 4.2 is made of. Only that series upgrades to 4.3, and Debian lacks it."""

from __future__ import annotations

from warren.lab.conda_forge import Build, Package
from warren.lab.images import USER_HOOK, Distribution

PREVIOUS_SERIES = Distribution(
    "4.2", "trixie", oldest="4.2.5", packages=("erlang-nox", "openssl", "procps", "socat")
)
"""The image lab.local/rabbitmq:4.2: conda-forge's RabbitMQ on Debian's Erlang."""

_SHA256 = "384e9342b759c00496f384287bd41d23ec0cc19349d7cdce9c833356493fe032"
PACKAGE = Package(
    "rabbitmq-server", PREVIOUS_SERIES.oldest, {"x86_64": Build("ha770c72_1", _SHA256)}
)

INSTALL_HOOK = f"""{USER_HOOK}
home="$1/usr/lib/rabbitmq"
cp -R "$(dirname "$0")/lib/rabbitmq" "$home"
ln -s sbin "$home/bin"
sed -i 's/^SYS_PREFIX=.*/SYS_PREFIX=/' "$home/sbin/rabbitmq-defaults"
install -d -o 999 -g 999 "$1/etc/rabbitmq" "$1/var/lib/rabbitmq" "$1/var/log/rabbitmq"
"""
"""The hook of mmdebstrap. It expects `PACKAGE` to be unpacked in the hook's own directory."""
