"""Validates a manifest against the schema of a Kubernetes version."""

import kubernetes_validate
from kubernetes_validate import utils
from kubernetes_validate.utils import VersionNotSupportedError


def faults(document, version):
    """What the schema of a version says against a document; an unknown kind is a fault too."""
    try:
        used = utils.validate(document, version, strict=True)
    except kubernetes_validate.ValidationError as error:
        return [f"{version}: {'.'.join(map(str, error.absolute_path))}: {error.message}"]
    except (kubernetes_validate.SchemaNotFoundError, VersionNotSupportedError) as error:
        return [f"{version}: {error.message}"]
    # The package takes an older version's schema where it lacks one: that would be no check.
    return [] if used == version else [f"{version}: the installed package has no such schema"]
