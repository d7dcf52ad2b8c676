"""Prepares an Azure subscription for the stack and its pipeline (warren docs clouds)."""

import hashlib

import pipeline
import pulumi
from pulumi_azure_native import (
    Provider,
    authorization,
    keyvault,
    managedidentity,
    resources,
    storage,
)

ROLES = {
    "AKS Cluster User": "4abbcc35-e782-43d8-92c5-2d3f1bd2253f",
    "AKS RBAC Writer": "a7ffa36f-339b-4b5c-8bdf-e2c188b2c0eb",
    "Blob Data Contributor": "ba92f5b4-2d11-453d-a403-e96b0029c9fe",
    "Blob Data Reader": "2a2b9908-6ea1-4ae2-8e65-a410df84e7d1",
    "Contributor": "b24988ac-6180-42a0-ab88-20f7382dd24c",
    "Crypto Service Encryption User": "e147488a-f6f5-4113-8e2d-b22465e65bf6",
    "Crypto User": "12338af0-0e69-4776-bea7-57ae8d297424",
    "Metrics Publisher": "3913510d-42f4-4e42-8a64-420c390055eb",
    "Network Contributor": "4d97b98b-1d4f-4787-a291-c67834d212e7",
    "RBAC Administrator": "f58310d9-a9f6-439a-9e8d-f62e7b41a168",
    "Reader": "acdd72a7-3385-48ef-bd42-f606fba81ae7",
    "Virtual Machine Contributor": "9980e02c-c2be-4d73-94e8-173b1dc7cf3c",
}
ON_SUBSCRIPTION = {
    "deploy": ("Contributor", "RBAC Administrator"),
    "renew": ("AKS RBAC Writer",),  # the objects in the clusters, not the clusters
    "read": ("Reader",),
    "preview": ("Reader",),
}
ASSIGNED_BY_THE_STACK = (
    "AKS Cluster User",
    "Blob Data Contributor",
    "Blob Data Reader",
    "Crypto Service Encryption User",
    "Crypto User",
    "Metrics Publisher",
    "Network Contributor",
    "Reader",
    "Virtual Machine Contributor",
)

repository = pipeline.read_repository()
regions = pipeline.read_regions("azure", "subscription")
key_place = pipeline.parse_secrets_provider("azurekeyvault://<vault>.vault.azure.net/keys/<key>")
location = pulumi.Config().get("location") or "centralus"  # one with availability zones
pipeline.require_other_location(
    location, [x["location"] for x in regions.values()], "pulumi config set location"
)
first = next(iter(regions.values()))
subscription, tenant = first["subscription"], first["tenant"]
groups: dict[str, str] = {}
for name, key in {"deploy": "admin_groups", "read": "readers", "preview": "previewers"}.items():
    if not first.get(key):
        raise pulumi.RunError(
            f"{pipeline.STACK_FILE}: write an Entra group into each region's {key}."
        )
    groups[name] = first[key][0]
    pipeline.require_settings(regions, key, groups[name])

provider = Provider("azure", subscription_id=subscription, tenant_id=tenant, location=location)
opts = pulumi.ResourceOptions(provider=provider)
protected = pulumi.ResourceOptions(provider=provider, protect=True)

group = resources.ResourceGroup("bootstrap", resource_group_name="warren-bootstrap", opts=protected)
account_name = f"warrenstate{hashlib.sha256(subscription.encode()).hexdigest()[:13]}"


def create_state(vault_name: str, key_name: str) -> tuple[storage.BlobContainer, keyvault.Vault]:
    """Creates the state's storage and its key."""
    account = storage.StorageAccount(
        "state",
        resource_group_name=group.name,
        account_name=account_name,
        kind="StorageV2",
        sku={"name": "Standard_ZRS"},
        minimum_tls_version="TLS1_2",
        allow_blob_public_access=False,
        allow_shared_key_access=False,
        opts=protected,
    )
    storage.BlobServiceProperties(
        "state",
        resource_group_name=group.name,
        account_name=account.name,
        blob_services_name="default",
        is_versioning_enabled=True,
        delete_retention_policy={"enabled": True, "days": 90},
        container_delete_retention_policy={"enabled": True, "days": 90},
        opts=opts,
    )
    storage.ManagementPolicy(
        "state",
        resource_group_name=group.name,
        account_name=account.name,
        management_policy_name="default",
        policy={
            "rules": [
                {
                    "name": "oldversions",
                    "type": "Lifecycle",
                    "definition": {
                        "filters": {"blob_types": ["blockBlob"]},
                        "actions": {
                            "version": {"delete": {"days_after_creation_greater_than": 90}}
                        },
                    },
                }
            ]
        },
        opts=opts,
    )
    container = storage.BlobContainer(
        "state",
        resource_group_name=group.name,
        account_name=account.name,
        container_name="state",
        opts=protected,
    )
    vault = keyvault.Vault(
        "state",
        resource_group_name=group.name,
        vault_name=vault_name,
        properties={
            "tenant_id": tenant,
            "sku": {"family": "A", "name": keyvault.SkuName.STANDARD},
            "enable_rbac_authorization": True,
            "enable_purge_protection": True,
        },
        opts=protected,
    )
    keyvault.Key(
        "state",
        resource_group_name=group.name,
        vault_name=vault.name,
        key_name=key_name,
        properties={"kty": "RSA", "key_size": 3072, "key_ops": ["encrypt", "decrypt"]},
        opts=protected,
    )
    return container, vault


state = create_state(*key_place) if key_place else None


def assign_role(
    name: str, principal: pulumi.Input[str], role: str, scope: pulumi.Input[str]
) -> None:
    """Assigns a role. An RBAC Administrator may assign and remove only the roles that the stack does."""
    allowed = ", ".join(ROLES[item] for item in ASSIGNED_BY_THE_STACK)
    kind = "Microsoft.Authorization/roleAssignments"
    condition = " AND ".join(
        f"((!(ActionMatches{{'{kind}/{verb}'}})) OR "
        f"(@{source}[{kind}:RoleDefinitionId] ForAnyOfAnyValues:GuidEquals {{{allowed}}}))"
        for verb, source in (("write", "Request"), ("delete", "Resource"))
    )
    is_limited = role == "RBAC Administrator"
    authorization.RoleAssignment(
        f"{name}-{role}",
        principal_id=principal,
        principal_type="Group" if name == "operators" else "ServicePrincipal",
        role_definition_id=f"/subscriptions/{subscription}/providers/Microsoft.Authorization"
        f"/roleDefinitions/{ROLES[role]}",
        scope=scope,
        condition=condition if is_limited else None,
        condition_version="2.0" if is_limited else None,
        opts=opts,
    )


def grant_state(name: str, principal: pulumi.Input[str]) -> None:
    if state:
        container, vault = state
        on_state = "Blob Data Reader" if name in pipeline.READ_ONLY else "Blob Data Contributor"
        assign_role(name, principal, on_state, container.id)
        assign_role(name, principal, "Crypto User", vault.id)


grant_state("operators", groups["deploy"])  # not even an Owner may read blobs or use keys

variables: dict[str, dict[str, pulumi.Input[str]]] = {}
memberships: list[list[pulumi.Input[str]]] = []
for name, environments in pipeline.ENVIRONMENTS.items():
    identity = managedidentity.UserAssignedIdentity(
        name, resource_group_name=group.name, resource_name_=f"warren-{name}", opts=opts
    )
    subjects = [subject for item in environments for subject in repository.list_subjects(item)]
    previous: list[pulumi.Resource] = []
    for number, subject in enumerate(subjects, start=1):
        previous = [
            managedidentity.FederatedIdentityCredential(
                f"{name}-{number}",
                resource_group_name=group.name,
                resource_name_=identity.name,
                federated_identity_credential_resource_name=f"github-{number}",
                issuer=pipeline.ISSUER,
                subject=subject,
                audiences=["api://AzureADTokenExchange"],
                # Azure refuses to write two credentials of one identity at a time.
                opts=pulumi.ResourceOptions(provider=provider, depends_on=previous),
            )
        ]
    for role in ON_SUBSCRIPTION[name]:
        assign_role(name, identity.principal_id, role, f"/subscriptions/{subscription}")
    grant_state(name, identity.principal_id)
    if joined := groups.get(name):
        # Azure's provider does not manage Entra's groups.
        command = ["az", "ad", "group", "member", "add", "--group", joined]
        memberships.append([*command, "--member-id", identity.principal_id])
    variables[name] = {
        "AZURE_CLIENT": identity.client_id,
        "AZURE_TENANT": tenant,
        "AZURE_SUBSCRIPTION": subscription,
    }

backend = state and f"azblob://state?storage_account={account_name}"
pipeline.export_commands(repository, backend, variables, memberships)
