"""Gives a bare broker the modules that a pod's broker loads before RabbitMQ starts."""

from warren.components.rabbitmq.broker.names import CONFIG_DIRECTORY
from warren.components.rabbitmq.broker.preload import render_preload_files


def add_preload(broker, **options) -> None:
    """Writes /mnt/preload.eval, which the broker evaluates at its next start."""
    broker.plugins += sorted({"rabbitmq_federation", "rabbitmq_shovel"} - set(broker.plugins))
    broker.directory.mkdir(exist_ok=True)
    files = render_preload_files(trusts_client_ca=False, awaits_links=True, **options)
    for name, text in files.items():
        (broker.directory / name).write_text(text.replace(CONFIG_DIRECTORY, "/mnt"))
    broker.environment["ERL_AFLAGS"] = "-s file eval /mnt/preload.eval"
