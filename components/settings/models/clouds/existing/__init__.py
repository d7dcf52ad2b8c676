"""Existing Kubernetes clusters, on any cloud or on premises."""

from warren.components.settings.models.clouds.existing.region import ExistingRegion
from warren.components.settings.models.clouds.registry import CloudFacts
from warren.components.settings.models.clouds.sign_in import SignIn, WrittenRegion
from warren.components.shared.kubeconfig import is_kubeconfig_content

__all__ = ["FACTS", "ExistingRegion"]


def _describe_sign_in(region: WrittenRegion) -> SignIn:
    kubeconfig = region.settings.get("kubeconfig")
    # Content in place of a path may have credentials, which no message shows.
    path = (
        kubeconfig
        if isinstance(kubeconfig, str) and not is_kubeconfig_content(kubeconfig)
        else None
    )
    return SignIn(region.read_text("context"), kubeconfig=path)


FACTS = CloudFacts(
    key="existing",
    title="an existing cluster",
    region=ExistingRegion,
    component="warren.components.clouds.existing",
    describe_sign_in=_describe_sign_in,
)
