"""The CronJob of backups, for each kind of storage."""

import json

import pulumi
import pytest

from tests.support.dev_values import collect_errors
from tests.support.recorder import record
from tests.unit.components.settings.replicated import build_replicating_stack
from warren.components.backup.storage import resolve_storage_access
from warren.components.program import build
from warren.components.settings import SettingsError, parse
from warren.components.settings.models.backup import BackupStorage
from warren.plan.comparison.consequences import ResourceChange, list_consequences

ROLE = "arn:aws:iam::111122223333:role/backup"
CLIENT = "00000000-0000-0000-0000-000000000001"
AZURE = {"azure": {"account": "shop", "container": "backups", "client_id": CLIENT}}
VOLUME = {"volume": {"claim": "backups"}}


def stack(**backup):
    return build_replicating_stack() | {"backup": {"to": VOLUME, **backup}}


def built(config, **backup):
    def program():
        pulumi.runtime.set_all_config(config, list(config))
        build(parse(stack(**backup), "dev"))

    return record(program)


@pytest.fixture(scope="module")
def recording():
    return built({"warren:backup-password": "hunter2"}, regions={"west": AZURE})


def test_each_region_backs_up_the_others_messages_under_its_own_identity(recording):
    files = recording.find_one("ConfigMap", "west-backup").inputs["data"]
    assert json.loads(files["backup.json"])["replicas"] == ["east"]
    assert json.loads(files["storage.json"])["east"]["sources"] == ["west"]
    east, west = (
        recording.find_one("CronJob", f"{name}-backup").inputs["spec"] for name in ("east", "west")
    )
    assert (west["suspend"], west["concurrencyPolicy"]) == (False, "Forbid")
    pod = west["jobTemplate"]["spec"]["template"]
    assert pod["metadata"]["labels"]["azure.workload.identity/use"] == "true"
    account = recording.find_one("ServiceAccount", "west-backup").inputs["metadata"]
    assert account["name"] == pod["spec"]["serviceAccountName"]
    assert account["annotations"] == {"azure.workload.identity/client-id": CLIENT}
    assert "'claimName': 'backups'" in str(east)
    assert recording.find("NetworkPolicy", "west-backup")
    assert not recording.find("NetworkPolicy", "east-backup")
    assert not [item.name for item in recording.custom() if "hunter2" in str(item.seen)]


def test_comparison_warns_of_backups_that_can_no_longer_be_restored(recording):
    def list_dangers(kind, type_, after):
        before = recording.find_one(type_, "west-backup")
        change = ResourceChange(
            kind, before.type, "", {"inputs": before.inputs}, {"inputs": after}, []
        )
        return [item.text for item in list_consequences(change) if item.is_dangerous]

    less = built({"warren:backup-password": "hunter2"}, keep="1d", queues=None)
    assert list_dangers(
        "changed", "ConfigMap", less.find_one("ConfigMap", "west-backup").inputs
    ) == [
        "The next backup deletes those older than the new limit.",
        "The queues of east are no longer backed up.",
        "Restores no longer find the backups in the old storage.",
    ]
    assert "Scheduled backups stop" in list_dangers("removed", "CronJob", {})[0]
    assert list_dangers("removed", "NetworkPolicy", {}) == []


def test_missing_backup_password_is_refused():
    with pytest.raises(SettingsError, match="pulumi config set --secret warren:backup-password"):
        built({})


@pytest.mark.parametrize(
    ("storage", "repository", "identity", "issuers"),
    [
        (
            {"s3": {"bucket": "shop", "region": "cn-north-1", "role_arn": ROLE}, "prefix": "a/"},
            "s3:https://s3.cn-north-1.amazonaws.com.cn/shop/a/c",
            {"eks.amazonaws.com/role-arn": ROLE},
            [],
        ),
        (
            {"s3": {"bucket": "shop"}},
            "s3:https://s3.us-east-1.amazonaws.com/shop/c",
            {},
            ["169.254.170.23/32"],
        ),
        (AZURE, "azure:backups:/c", {"azure.workload.identity/client-id": CLIENT}, []),
        (
            {"gcs": {"bucket": "shop", "service_account": "a@b"}},
            "gs:shop:/c",
            {"iam.gke.io/gcp-service-account": "a@b"},
            ["169.254.169.254/32", "169.254.169.252/32"],
        ),
    ],
)
def test_storage_sets_the_restic_repository_identity_and_egress(
    storage, repository, identity, issuers
):
    found = resolve_storage_access(BackupStorage.model_validate(storage), "c")
    assert (found.environment["RESTIC_REPOSITORY"], found.annotations) == (repository, identity)
    assert [rule.to[0].ip_block.cidr for rule in found.egress[1:]] == issuers


def test_role_is_assumed_at_the_regional_sts():
    s3 = {"bucket": "shop", "region": "us-gov-west-1", "role_arn": ROLE}
    found = resolve_storage_access(BackupStorage.model_validate({"s3": s3}), "c")
    assert found.environment["AWS_REGION"] == "us-gov-west-1"


@pytest.mark.parametrize(
    ("place", "written", "suffix"),
    [
        ("westeurope", None, None),
        ("chinanorth3", None, "core.chinacloudapi.cn"),
        ("usgovvirginia", None, "core.usgovcloudapi.net"),
        (None, "core.chinacloudapi.cn", "core.chinacloudapi.cn"),
    ],
)
def test_blob_storage_is_reached_in_the_regions_own_azure_cloud(place, written, suffix):
    storage = BackupStorage.model_validate({"azure": AZURE["azure"] | {"endpoint_suffix": written}})
    assert (
        resolve_storage_access(storage, "c", place).environment.get("AZURE_ENDPOINT_SUFFIX")
        == suffix
    )


@pytest.mark.parametrize(
    ("backup", "said"),
    [
        ({"to": VOLUME | AZURE}, "backup.to: write exactly one"),
        ({"to": {"s3": {"bucket": "s3://shop"}}}, "backup.to.s3.bucket: write its name alone"),
        ({"to": {"s3": {"bucket": "shop", "secret_name": "keys"}}}, "other than Amazon's"),
        ({"to": VOLUME | {"prefix": "../up"}}, "backup.to.prefix: write a folder"),
        ({"schedule": "hourly"}, "backup.schedule: write the five fields"),
        ({"regions": {"north": VOLUME}}, "backup.regions.north: is not a region"),
    ],
)
def test_invalid_backup_settings_are_refused(backup, said):
    assert any(said in line for line in collect_errors(stack(**backup)))
