"""A region's `kubeconfig` is a path or a file's content, as for Pulumi's provider."""


def is_kubeconfig_content(kubeconfig: str) -> bool:
    """Tells content from a path. A cloud's cluster has JSON on one line."""
    return "\n" in kubeconfig or kubeconfig.lstrip().startswith("{")
