"""The projects of `warren init`, without the command."""

import yaml

from warren.setup.new_project.files import build_project_files
from warren.setup.new_project.own_program import use_components
from warren.setup.new_project.project import write_named_project
from warren.setup.new_project.requirements import Origin


def write_new_project(directory, cloud="existing", *, components=True):
    files = build_project_files(cloud, Origin(), "")
    write_named_project(directory, use_components(files, cloud) if components else files, cloud)
    return directory


def replace_text(file, old, new):
    assert old in file.read_text()
    file.write_text(file.read_text().replace(old, new))


def change_config(directory, key, **values):
    file = directory / "Pulumi.prod.yaml"
    document = yaml.safe_load(file.read_text())
    document["config"][key] |= values
    file.write_text(yaml.safe_dump(document))
