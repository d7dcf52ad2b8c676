"""What is Azure's own; what it is asked for stands in `registered/azure.yaml`."""

import pytest

from tests.support.cloud_regions import CONTEXT
from tests.unit.components.clouds.plans import plan
from warren.components.clouds.azure import names
from warren.components.clouds.azure.control_plane import extract_api_ca, workspace_retention_days
from warren.components.clouds.azure.load_balancer import service_annotations


def test_each_role_assignment_is_scoped_to_one_resource():
    grants = {
        item.name: (
            item.inputs["principalId"].removesuffix("-principal"),
            item.inputs["roleDefinitionId"].rsplit("/", 1)[1],
            item.inputs["scope"],
        )
        for item in plan("azure", False).find("azure-native:authorization:RoleAssignment")
    }
    control_plane, disks = "here-control-plane", names.KEY_VAULT_CRYPTO_SERVICE_ENCRYPTION_USER
    assert grants == {
        "here-cluster-key": (control_plane, names.KEY_VAULT_CRYPTO_USER, "here-cluster-id"),
        "here-volumes-key": ("here-disks", disks, "here-volumes-id"),
        "here-disks": (control_plane, names.READER, "here-id"),
        "here-disks-group": (control_plane, names.VIRTUAL_MACHINE_CONTRIBUTOR, "here-id"),
        "here-1-subnet": (control_plane, names.NETWORK_CONTRIBUTOR, "here-1-id"),
        "here-2-subnet": (control_plane, names.NETWORK_CONTRIBUTOR, "here-2-id"),
        "here-3-subnet": (control_plane, names.NETWORK_CONTRIBUTOR, "here-3-id"),
        "here-entry": (control_plane, names.NETWORK_CONTRIBUTOR, "here-entry-id"),
        "here-flow": ("here-flow-logs", names.STORAGE_BLOB_DATA_CONTRIBUTOR, "here-flow-id"),
    }


def test_a_load_balancers_own_address_has_the_tags():
    told = service_annotations(CONTEXT.tags("here"), None)
    tags = told["service.beta.kubernetes.io/azure-pip-tags"]
    assert tags == "project=warren,region=here,stack=test"


def test_vault_names_have_a_random_suffix():
    """A deleted vault's name stays taken for 90 days, and purge protection keeps it so."""
    owner = ("subscription", "warren", "prod", "weu")
    found = [
        names.globally_unique_name("warrenc", *owner),
        names.globally_unique_name("warrenc", "another", *owner[1:]),
        names.suffixed_name("a1b2c3", "warrenc", *owner),
        names.suffixed_name("d4e5f6", "warrenc", *owner),
    ]
    assert len(set(found)) == 4
    assert all(len(name) == 24 and name.isalnum() for name in found)
    (suffix,) = (x.inputs for x in plan("azure", False).find("RandomString") if "vaults" in x.name)
    assert (suffix["special"], suffix["upper"]) == (False, False)


@pytest.mark.parametrize(
    ("location", "provider", "kubelogin"),
    [
        ("westeurope", "public", "AzurePublicCloud"),
        ("chinanorth3", "china", "AzureChinaCloud"),
        ("usgovvirginia", "usgovernment", "AzureUSGovernmentCloud"),
    ],
)
def test_location_maps_to_its_azure_environment(location, provider, kubelogin):
    assert names.azure_environment(location) == provider
    assert names.kubelogin_environment(location) == kubelogin


@pytest.mark.parametrize(("days", "kept"), [(1, 30), (90, 90), (730, 730), (731, 730)])
def test_log_retention_is_clamped_to_the_workspaces_range(days, kept):
    assert workspace_retention_days(days) == kept


def test_empty_credentials_give_an_empty_certificate_authority():
    assert extract_api_ca("") == ""


def test_vault_names_and_disk_key_version_are_ignored_on_update():
    recording = plan("azure", False)
    vaults = recording.find("azure-native:keyvault:Vault")
    assert [vault.ignored for vault in vaults] == [("vaultName",)] * 2
    disks = recording.find_one("azure-native:compute:DiskEncryptionSet")
    assert (disks.protect, disks.ignored) == (True, ("activeKey.keyUrl",))
