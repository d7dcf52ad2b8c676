"""Converts exported definitions to the settings of a new stack."""

from dataclasses import replace

from warren.components.settings import parse
from warren.setup.importing import configuration
from warren.setup.importing.convert import convert_to_stack
from warren.setup.importing.notes import Notes
from warren.setup.importing.source import ImportSource
from warren.setup.new_project.contexts import KubeContext
from warren.setup.new_project.stack import NewStackOptions

TARGET = NewStackOptions(
    {name: KubeContext(name) for name in ("east", "west")}, "rabbit.example.com"
)
QUEUE = {"name": "work"}


def converted(conf="", **document):
    """Settings and report."""
    source, notes = (
        ImportSource(configuration=configuration.parse_rabbitmq_conf(conf, "conf", Notes())),
        Notes(),
    )
    source.add_definitions(document)
    result = convert_to_stack(source, TARGET, "dev", notes)
    return parse(result.values, "dev"), notes.format_report(result.counts)


ONE_REGION = replace(TARGET, contexts={"east": TARGET.contexts["east"]})


def parameter(component, name, value):
    return {"vhost": "/", "component": component, "name": name, "value": value}
