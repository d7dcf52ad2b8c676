"""`managed` storage: each cloud creates a bucket, an identity and rights for a region's backups."""

import json

import pulumi
import pytest

from tests.support.cloud_regions import CLOUDS, region, values
from tests.support.dev_values import collect_errors
from tests.support.recorder import record
from tests.unit.components.clouds.buckets import MANAGED, PLACES, parse_pair, register_pair
from warren.components.clouds.azure import names
from warren.components.program import build
from warren.components.settings import parse
from warren.components.settings.declarations import Declarations
from warren.components.settings.models.backup import plan_buckets
from warren.components.settings.models.clouds import registry
from warren.components.settings.rules.warnings import list_warnings
from warren.plan.aws_policy import build_aws_policy
from warren.plan.comparison.consequences import ResourceChange, list_consequences

ROLE = "arn:aws:iam::123456789012:role/backup"


def name_buckets(settings, stack="test"):
    planned = plan_buckets(settings.backup, settings.regions, "warren", stack)
    return [bucket.name for bucket in planned.values()]


def select_backup(recording, name="here"):
    return [item for item in recording.custom() if item.name.startswith(f"{name}-backup")]


@pytest.fixture(scope="module")
def estate():
    """A region on each cloud; their buckets exist already."""
    backup = {"to": {"managed": PLACES | {"exists": True}}, "queues": None}
    settings = parse(values({cloud: region(cloud) for cloud in CLOUDS}, backup=backup))

    def program():
        secrets = {"warren:backup-password": "made up"}
        pulumi.runtime.set_all_config(secrets, list(secrets))
        try:
            build(settings)
        finally:
            pulumi.runtime.set_all_config({}, [])

    return record(program), dict(zip(CLOUDS, name_buckets(settings), strict=True))


@pytest.mark.parametrize(
    ("cloud", "retained"),
    [
        ("aws", "Bucket BucketLifecycleConfiguration BucketPublicAccessBlock BucketVersioning"),
        (
            "azure",
            "BlobContainer BlobServiceProperties ManagementPolicy ResourceGroup StorageAccount",
        ),
        ("gcp", "Bucket"),
    ],
)
def test_destroy_keeps_the_bucket_and_removes_identity_and_rights(cloud, retained):
    resources = select_backup(register_pair(cloud))
    assert sorted(x.type.rpartition(":")[2] for x in resources if x.retain) == retained.split()
    assert all(item.protect for item in resources if item.type in registry.data_holding_types())
    assert {item.provider for item in resources} == {"here"}


def test_buckets_have_versioning_and_are_in_the_other_region():
    aws, azure, gcp = map(register_pair, CLOUDS)
    assert {x.inputs["region"] for x in select_backup(aws) if ":s3/" in x.type} == {"eu-north-1"}
    versioning = aws.find_one("BucketVersioning", "here-backup").inputs["versioningConfiguration"]
    assert versioning == {"status": "Enabled"}
    for type_ in ("ResourceGroup", "StorageAccount"):
        assert azure.find_one(type_, "here-backup").inputs["location"] == "northeurope"
    assert azure.find_one("BlobServiceProperties", "here-backup").inputs["isVersioningEnabled"]
    bucket = gcp.find_one("Bucket", "here-backup").inputs
    assert (bucket["location"], bucket["versioning"]) == ("EUROPE-WEST1", {"enabled": True})


def test_aws_role_writes_its_own_bucket_and_only_reads_the_others():
    recording = register_pair("aws")
    own, other = (f"arn:aws:s3:::{name}" for name in name_buckets(parse_pair("aws")))
    rights = json.loads(recording.find_one("RolePolicy", "here-backup").inputs["policy"])[
        "Statement"
    ]
    allowed = {action: item["Resource"] for item in rights for action in item["Action"]}
    assert allowed == {
        "s3:GetBucketLocation": [own, other],
        "s3:ListBucket": [own, other],
        "s3:GetObject": [f"{own}/*", f"{other}/*"],
        "s3:AbortMultipartUpload": [f"{own}/*"],
        "s3:DeleteObject": [f"{own}/*"],
        "s3:PutObject": [f"{own}/*"],
    }
    _, consent = json.loads(recording.find_one("BucketPolicy", "there-backup").inputs["policy"])[
        "Statement"
    ]
    association = recording.find_one("PodIdentityAssociation", "here-backup").inputs
    assert consent["Principal"] == {"AWS": [association["roleArn"]]}
    assert consent["Action"] == ["s3:GetBucketLocation", "s3:ListBucket", "s3:GetObject"]
    assert (association["namespace"], association["serviceAccount"]) == (
        "rabbitmq",
        "rabbitmq-backup",
    )


def test_azure_identity_writes_its_own_container_and_only_reads_the_others():
    recording, (own, _) = register_pair("azure"), name_buckets(parse_pair("azure"))
    grants = [x.inputs for x in select_backup(recording) if x.type.endswith(":RoleAssignment")]
    assert {x["principalId"]: x["roleDefinitionId"].rpartition("/")[2] for x in grants} == {
        "here-backup-principal": names.STORAGE_BLOB_DATA_CONTRIBUTOR,
        "there-backup-principal": names.STORAGE_BLOB_DATA_READER,
    }
    assert all(
        x["scope"].endswith(f"/{own}/blobServices/default/containers/backups") for x in grants
    )
    credential = recording.find_one("FederatedIdentityCredential", "here-backup").inputs
    assert credential["issuer"] == "https://here.issuer.test/"
    assert credential["subject"] == "system:serviceaccount:rabbitmq:rabbitmq-backup"


def test_google_service_account_writes_its_own_bucket_and_only_reads_the_others():
    grants = [x.inputs for x in select_backup(register_pair("gcp")) if "IAMMember" in x.type]
    assert {x["role"]: x["member"].split("/")[4] for x in grants} == {
        "roles/storage.objectUser": "998877665544",
        "roles/storage.legacyBucketReader": "998877665544",
        "roles/storage.objectViewer": "112233445566",
    }
    assert all(x["member"].endswith("/subject/ns/rabbitmq/sa/rabbitmq-backup") for x in grants)


def test_each_regions_job_uses_its_bucket_after_it_has_the_rights(estate):
    recording, buckets = estate
    repositories = json.loads(
        recording.find_one("ConfigMap", "aws-backup").inputs["data"]["storage.json"]
    )
    assert {
        name: one["environment"]["RESTIC_REPOSITORY"] for name, one in repositories.items()
    } == {
        "aws": f"s3:https://s3.eu-north-1.amazonaws.com/{buckets['aws']}/warren-test-aws",
        "azure": "azure:backups:/warren-test-azure",
        "gcp": f"gs:{buckets['gcp']}:/warren-test-gcp",
    }
    assert repositories["azure"]["environment"]["AZURE_ACCOUNT_NAME"] == buckets["azure"]
    account = recording.find_one("ServiceAccount", "azure-backup").inputs["metadata"]
    assert account["annotations"] == {"azure.workload.identity/client-id": "azure-backup-client"}
    for cloud, type_ in zip(
        CLOUDS, ("RolePolicy", "RoleAssignment", "BucketIAMMember"), strict=True
    ):
        assert repositories[cloud]["readers"] == [cloud]
        rights = {x.urn for x in recording.find(type_) if x.name.startswith(f"{cloud}-backup")}
        assert rights
        assert rights <= set(recording.find_one("CronJob", f"{cloud}-backup").depends_on)


def test_existing_buckets_are_not_created_again(estate):
    assert not [item for cloud in CLOUDS for item in select_backup(estate[0], cloud) if item.retain]


def test_bucket_names_never_change_between_releases_and_differ_between_stacks():
    assert name_buckets(parse_pair("aws")) == [
        "warrenbackup35321966f274",
        "warrenbackupc9786445462a",
    ]
    assert name_buckets(parse_pair("aws", exists=True)) == name_buckets(parse_pair("aws"))
    others = name_buckets(parse_pair("aws"), "prod") + name_buckets(
        parse_pair("aws", aws="eu-west-3")
    )
    assert len({*others, *name_buckets(parse_pair("aws"))}) == 6


def test_printed_policy_allows_this_accounts_bucket_and_no_deletion():
    settings = parse_pair("aws")
    policy = build_aws_policy(
        Declarations().add_settings(settings), "warren", "test", "123456789012"
    )
    (statement,) = (item for item in policy["Statement"] if item["Sid"] == "BackupBuckets")
    assert statement["Resource"] == [f"arn:aws:s3:::{name_buckets(settings)[0]}"]
    assert "s3:DeleteBucket" not in statement["Action"]


@pytest.mark.parametrize("cloud", CLOUDS)
def test_comparison_reports_a_removed_bucket_as_retained(cloud):
    (told,) = (
        consequence.text
        for item in select_backup(register_pair(cloud))
        for consequence in list_consequences(
            ResourceChange("removed", item.type, item.name, {"urn": item.urn}, {}, [])
        )
    )
    assert told.startswith("It is retained with its backups")


@pytest.mark.parametrize(
    ("cloud", "storage", "said"),
    [
        ("aws", {"managed": {"gcp": "us-east1"}}, "managed.aws: missing, and here is on AWS"),
        ("aws", {"managed": {"aws": "us-east-1"}}, "managed.aws: here runs in us-east-1 itself"),
        (
            "aws",
            {"managed": {"aws": "cn-north-1"}},
            "managed.aws: cn-north-1 is in another partition",
        ),
        ("azure", {"managed": {"azure": "chinaeast2"}}, "managed.azure: chinaeast2 is in another"),
        ("gcp", {"managed": {"gcp": "eu-north-1"}}, "managed.gcp: 'eu-north-1' is a region of AWS"),
        ("existing", MANAGED, "managed: warren creates no cloud resources for here"),
        ("azure", {"s3": {"bucket": "shop"}}, "s3: needs EKS Pod Identity, and here is on Azure"),
        ("gcp", {"s3": {"bucket": "shop"}}, "s3: needs EKS Pod Identity, and here is on Google"),
    ],
)
def test_storage_that_cannot_work_is_refused(cloud, storage, said):
    (error,) = collect_errors(values({"here": region(cloud)}, backup={"to": storage}))
    assert f"backup.to.{said}" in error


@pytest.mark.parametrize(
    ("cloud", "storage", "said"),
    [
        ("aws", {"s3": {"bucket": "shop"}}, None),
        ("existing", {"s3": {"bucket": "shop", "role_arn": ROLE}}, None),
        (
            "gcp",
            {"s3": {"bucket": "shop", "endpoint": "https://s3.test", "secret_name": "s3"}},
            None,
        ),
        ("existing", {"s3": {"bucket": "shop"}}, "s3: works only if here is an EKS cluster"),
        (
            "gcp",
            {"s3": {"bucket": "shop", "role_arn": ROLE}},
            "s3: needs the workload identity of AWS",
        ),
        ("aws", {"gcs": {"bucket": "shop"}}, "gcs: needs the workload identity of Google Cloud"),
    ],
)
def test_storage_whose_login_the_cluster_may_lack_gets_a_warning(cloud, storage, said):
    settings = parse(values({"here": region(cloud)}, backup={"to": storage, "queues": None}))
    warnings = [text for text in list_warnings(settings) if text.startswith("backup.")]
    assert [text.startswith(f"backup.to.{said}") for text in warnings] == ([True] if said else [])
