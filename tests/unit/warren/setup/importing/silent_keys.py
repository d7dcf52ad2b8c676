"""Finds the keys of imported documents that reach neither the stack nor the report.

This knows nothing of the converters. A key is carried over if the result depends on its value.
"""

import copy
import json
import re
from contextlib import suppress

import yaml

from tests.unit.warren.setup.importing.conversion import TARGET
from warren.errors import WarrenError
from warren.setup.importing import files
from warren.setup.importing.convert import convert_to_stack
from warren.setup.importing.notes import Notes
from warren.setup.importing.source import ImportSource

DESCRIPTIVE = re.compile(
    r"(.*/)?(apiVersion|metadata/(name|namespace)|rabbitmqClusterReference/name)"
    r"|rabbit(mq)?_version|product_(name|version)|rabbitmq_definition_format|explanation"
)
"""Keys that identify a file or a Kubernetes object, and set nothing in RabbitMQ."""


def read_documents(file):
    """Returns the documents of a file; a rabbitmq.conf is one mapping."""
    text = file.read_text()
    if file.suffix == ".conf":
        return [dict(re.findall(r"^([\w.-]+) *= *(.*?) *(?:#.*)?$", text, re.MULTILINE))]
    return [json.loads(text)] if file.suffix == ".json" else list(yaml.safe_load_all(text))


def import_documents(documents, file, target):
    """Writes the documents to `file`, and returns all that an import makes of them, and its notes."""
    if file.suffix == ".conf":
        file.write_text("".join(f"{key} = {value}\n" for key, value in documents[0].items()))
    else:
        file.write_text("\n---\n".join(map(json.dumps, documents)))
    source, notes = ImportSource(), Notes()
    files.read_file(file, source, notes)
    result = convert_to_stack(source, target, "dev", notes)
    return (result.text, result.secrets, result.logins, source.clusters.passwords), notes.entries


def list_paths(value, path=()):
    """Yields the path and value of everything in a document, at any depth."""
    yield path, value
    if isinstance(value, dict | list):
        for key, item in value.items() if isinstance(value, dict) else enumerate(value):
            yield from list_paths(item, (*path, key))


def value_at(documents, path):
    for key in path:
        documents = documents[key]
    return documents


def replace_value(documents, path, value):
    changed = copy.deepcopy(documents)
    value_at(changed, path[:-1])[path[-1]] = value
    return changed


def vary(value):
    if isinstance(value, bool):
        return not value
    if not isinstance(value, str):
        return value + 1
    return value.replace("://", "://a") if "://" in value else f"{value}1"


def is_nameless(item):
    """Returns whether an item is a parameter whose name means nothing: an empty one, or a vhost's limits."""
    return item.get("value") in ([], {}) or item.get("component") == "vhost-limits"


def is_named(documents, path, notes):
    """Returns whether the report names a key, or says that something around it is left out."""
    keys = [key for key in path if isinstance(key, str)]
    owners = [value_at(documents, path[:end]) for end in range(1, len(path))]
    names = [
        name
        for owner in owners
        if isinstance(owner, dict)
        for name in (owner.get("name"), owner.get("source"), owner.get("user"))
        if isinstance(name, str)
    ]
    with suppress(KeyError):
        names.append(owners[0]["metadata"]["name"])
    if any("of MQTT sessions" in note.what for note in notes) and "mqtt-" in str(owners[2:]):
        return True  # The report counts them.
    if keys[-1] == "priority" and any("priorities are renumbered" in note.text for note in notes):
        return True
    if isinstance(owners[-1], dict) and "upstream" in owners[-1]:
        # A member of an upstream set is reported by the name that begins with its upstream's.
        names += re.findall(rf"'({owners[-1]['upstream']}[^']*)'", " ".join(x.what for x in notes))
    omitted = [note.what for note in notes if note.kind == "left out"]
    whole_keys = (rf"(^'?|[.:,] ?){re.escape(key)}('?$|,| of )" for key in keys)
    objects = (
        rf"^(?:[\w-]+|upstream set|global parameter|permissions of|binding from|the first) "
        rf"'{re.escape(name)}'|^topology\..*\.{re.escape(name)}$"
        for name in names
    )
    if any(re.search(pattern, what) for pattern in (*whole_keys, *objects) for what in omitted):
        return True
    # A plain word, such as `name`, is in many sentences.
    is_distinct = re.search(r"[-_.A-Z]", keys[-1])
    return bool(is_distinct) and any(keys[-1] in note.text for note in notes)


def find_ignored_values(documents, file, target=TARGET, checked=None):
    """Returns the paths of the values that the report does not name, and that can change without effect.

    Args:
        checked: the keys and values that need no further check; those of these documents are added.
    """
    checked = set() if checked is None else checked
    baseline = import_documents(documents, file, target)
    ignored = []
    for path, value in list_paths(documents):
        shape = "/".join(key for key in path if isinstance(key, str))
        identity = (shape, value if isinstance(value, bool) else type(value))
        if value is None or isinstance(value, dict | list) or DESCRIPTIVE.fullmatch(shape):
            continue
        if path[-1] == "name" and is_nameless(value_at(documents, path[:-1])):
            continue
        if identity in checked or is_named(documents, path, baseline[1]):
            continue
        checked.add(identity)
        with suppress(WarrenError):
            if (
                import_documents(replace_value(documents, path, vary(value)), file, target)
                == baseline
            ):
                ignored.append(path)
    return ignored


def find_ignored_additions(documents, file, value, target=TARGET):
    """Adds an unknown key to each mapping, and returns the paths of those that the import ignores."""
    extended, added = copy.deepcopy(documents), []
    for path, mapping in list_paths(documents):
        if isinstance(mapping, dict) and not is_open_mapping(path):
            added.append((*path, f"novel_{len(added)}_key"))
            value_at(extended, path)[added[-1][-1]] = value
    (text, *_), notes = import_documents(extended, file, target)
    return [path for path in added if path[-1] not in text and not is_named(extended, path, notes)]


def is_open_mapping(path):
    """Returns whether a mapping's keys are Kubernetes' bookkeeping, or names that the user chooses."""
    return path[1:] == ("metadata",) or path[1:2] in (("data",), ("stringData",), ("extraSecrets",))
