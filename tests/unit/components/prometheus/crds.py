"""The Prometheus Operator's objects against its own definitions, those of version 0.80.1.

They come as models in a pinned package. What its definitions don't know, an API server would throw away
in silence ("pruning"), so that counts as wrong here.
"""

from pydantic import ValidationError


def faults(document):
    # The import takes seconds, which each process that collects tests would pay.
    from cloudcoil.models.prometheus_operator import v1, v1alpha1

    models = {
        ("monitoring.coreos.com/v1", "PodMonitor"): v1.PodMonitor,
        ("monitoring.coreos.com/v1", "PrometheusRule"): v1.PrometheusRule,
        ("monitoring.coreos.com/v1alpha1", "AlertmanagerConfig"): v1alpha1.AlertmanagerConfig,
    }
    return faults_by(models, document)


def faults_by(models, document):
    """What is wrong with an object, by models of the definitions that there are."""
    model = models.get((document["apiVersion"], document["kind"]))
    if model is None:
        return [f"no {document['kind']} in {document['apiVersion']}"]
    try:
        read = model.model_validate(document)
    except ValidationError as error:
        return [f"{'.'.join(map(str, item['loc']))}: {item['msg']}" for item in error.errors()]
    kept = read.model_dump(mode="json", by_alias=True, exclude_unset=True)
    return list(_lost(document["spec"], kept["spec"], "spec"))


def _lost(given, kept, path):
    """Fields that the definition does not have."""
    if isinstance(given, dict) and isinstance(kept, dict):
        return [
            fault
            for key, value in given.items()
            for fault in (
                _lost(value, kept[key], f"{path}.{key}")
                if key in kept
                else [f"{path}.{key}: no such field"]
            )
        ]
    if isinstance(given, list) and isinstance(kept, list):
        return [
            fault
            for number, (one, other) in enumerate(zip(given, kept, strict=True))
            for fault in _lost(one, other, f"{path}[{number}]")
        ]
    return []
