"""The keys of a RabbitmqCluster, and why those that are not carried over are left out.

The tests compare these tables with the cluster operator's CRD. Services, variables, resources and security
contexts have their keys beside their converters, which Helm values share.
"""

from __future__ import annotations

from warren.setup.importing.erlang_terms import ERLANG_TERMS_ADVICE
from warren.setup.importing.known_keys import KnownKeys, mark_as_carried
from warren.setup.importing.kubernetes_fields import SHARED_REASONS
from warren.setup.importing.services import PORT_KEYS

_OPERATORS_OWN = "it is a setting of the operator itself"
_OWN_CONTAINER = "warren starts, probes and stops the brokers itself"
_OWN_NAMES = "warren names its objects and the brokers' hosts"
_RESTRICTED = "Pod Security `restricted` refuses pods that share the node's namespaces"
_DEFAULT = "warren's pods keep Kubernetes' default"
_NO_FILES = "brokers mount no other volumes; for certificates, see docs/applications.md"
_NEW_VOLUMES = "each broker gets a new, empty volume; `warren migrate` moves the messages"
_PULL_SECRETS = mark_as_carried("name")

CONTAINER_KEYS: KnownKeys = {
    **mark_as_carried("name", "env", "securityContext", "resources", "imagePullPolicy"),
    "ports": PORT_KEYS,
    **{key: SHARED_REASONS[key] for key in ("image", "livenessProbe", "envFrom")},
    **dict.fromkeys(
        ("command", "args", "workingDir", "lifecycle", "readinessProbe", "startupProbe"),
        _OWN_CONTAINER,
    ),
    **dict.fromkeys(("volumeMounts", "volumeDevices"), _NO_FILES),
    **dict.fromkeys(
        (
            "resizePolicy",
            "restartPolicy",
            "restartPolicyRules",
            "stdin",
            "stdinOnce",
            "tty",
            "terminationMessagePath",
            "terminationMessagePolicy",
        ),
        _DEFAULT,
    ),
}

_POD_KEYS: KnownKeys = {
    **mark_as_carried("containers", "securityContext", "nodeSelector", "tolerations"),
    **mark_as_carried("priorityClassName", "affinity", "topologySpreadConstraints"),
    "imagePullSecrets": _PULL_SECRETS,
    "terminationGracePeriodSeconds": SHARED_REASONS["terminationGracePeriodSeconds"],
    **dict.fromkeys(("initContainers", "ephemeralContainers"), "warren runs no other containers"),
    "volumes": _NO_FILES,
    "resources": "resources are those of the broker's container; write broker.resources",
    "nodeName": "brokers need a node each; write broker.placement.node_selector",
    **dict.fromkeys(
        ("priority", "preemptionPolicy"), "it follows from broker.placement.priority_class"
    ),
    **dict.fromkeys(
        ("dnsConfig", "dnsPolicy", "hostAliases"),
        "pods resolve names by the cluster's DNS; if network policies block that, write broker.resolvers",
    ),
    **dict.fromkeys(("hostIPC", "hostNetwork", "hostPID"), _RESTRICTED),
    **dict.fromkeys(("hostname", "hostnameOverride", "setHostnameAsFQDN", "subdomain"), _OWN_NAMES),
    **dict.fromkeys(
        ("serviceAccount", "serviceAccountName", "automountServiceAccountToken"),
        "warren makes the brokers' ServiceAccount",
    ),
    **dict.fromkeys(
        ("activeDeadlineSeconds", "restartPolicy", "readinessGates", "shareProcessNamespace"),
        _OWN_CONTAINER,
    ),
    "enableServiceLinks": "warren sets the brokers' environment; for more, write broker.pods.env",
    **dict.fromkeys(
        (
            "hostUsers",
            "os",
            "overhead",
            "resourceClaims",
            "runtimeClassName",
            "schedulerName",
            "schedulingGates",
            "schedulingGroup",
        ),
        _DEFAULT,
    ),
}

CLAIM_KEYS: KnownKeys = {
    **mark_as_carried("apiVersion", "kind"),
    "metadata": {
        **mark_as_carried("name", "namespace"),
        **dict.fromkeys(("annotations", "labels"), "warren sets the metadata of the volume claims"),
    },
    "spec": {
        **mark_as_carried("storageClassName"),
        "resources": {
            "requests": mark_as_carried("storage"),
            "limits": "a volume has the size broker.storage",
        },
        **dict.fromkeys(("accessModes", "volumeMode"), "a volume is a file system of one broker"),
        **dict.fromkeys(("dataSource", "dataSourceRef", "selector", "volumeName"), _NEW_VOLUMES),
        "volumeAttributesClassName": "volumes have the parameters of regions.<name>.storage_class",
    },
    "status": "Kubernetes writes it",
}

_STATEFUL_SET_KEYS: KnownKeys = {
    **mark_as_carried("replicas", "volumeClaimTemplates"),
    "template": {
        "metadata": {
            **mark_as_carried("annotations", "labels"),
            **dict.fromkeys(("name", "namespace"), _OWN_NAMES),
        },
        "spec": _POD_KEYS,
    },
    "updateStrategy": SHARED_REASONS["updateStrategy"],
    **dict.fromkeys(("minReadySeconds", "podManagementPolicy"), _OWN_CONTAINER),
    **dict.fromkeys(("selector", "serviceName"), _OWN_NAMES),
    "persistentVolumeClaimRetentionPolicy": "a broker's volume stays when its pod goes",
}

CLUSTER_KEYS: KnownKeys = {
    **mark_as_carried("replicas", "resources", "tolerations", "service", "affinity"),
    "imagePullSecrets": _PULL_SECRETS,
    **{key: SHARED_REASONS[key] for key in ("image", "terminationGracePeriodSeconds")},
    "persistence": {
        **mark_as_carried("storage", "storageClassName"),
        "emptyDir": "each broker has a persistent volume",
    },
    "rabbitmq": {
        **mark_as_carried("additionalPlugins", "additionalConfig"),
        "advancedConfig": ERLANG_TERMS_ADVICE,
        "envConfig": "brokers have no rabbitmq-env.conf of yours; write variables that tune Erlang under "
        "broker.pods.env: docs/rabbitmq.md#pods",
        "erlangInetConfig": "warren sets how brokers find each other",
    },
    "tls": mark_as_carried("secretName", "caSecretName", "disableNonTLSListeners"),
    "secretBackend": {
        "externalSecret": "the stack keeps its users' passwords itself, and does not follow this Secret",
        "vault": "warren does not read Vault. Declare the user with password: given, and for a certificate "
        "write broker.certificate: docs/security.md#users",
    },
    **dict.fromkeys(("skipPostDeploySteps", "delayStartSeconds"), _OPERATORS_OWN),
    "autoEnableAllFeatureFlags": "`warren upgrade` enables the feature flags after the last region",
    "override": {
        "service": {
            "metadata": {
                **mark_as_carried("annotations"),
                "labels": "warren labels its Services, which lead to the brokers that are ready",
            },
            **mark_as_carried("spec"),
        },
        "statefulSet": {
            "metadata": dict.fromkeys(
                ("annotations", "labels"),
                "warren sets the StatefulSet's metadata; for that of pods, write broker.pods",
            ),
            "spec": _STATEFUL_SET_KEYS,
        },
    },
}
