"""Prepares a Google Cloud project for the stack and its pipeline (warren docs clouds)."""

import pipeline
import pulumi
import pulumi_gcp as gcp

APIS = (
    "cloudkms", "cloudresourcemanager", "compute", "container", "dns",
    "iam", "iamcredentials", "logging", "storage", "sts",
)  # fmt: skip
ROLES = {
    "deploy": (
        "cloudkms.admin", "compute.networkAdmin", "compute.securityAdmin", "container.admin",
        "dns.admin", "iam.serviceAccountAdmin", "iam.serviceAccountUser", "logging.configWriter",
        "storage.admin",
    ),
    "renew": ("container.developer",),  # the objects in the clusters, not the clusters
    "read": (
        "cloudkms.viewer", "compute.networkViewer", "container.clusterViewer", "dns.reader",
        "iam.securityReviewer", "logging.viewer", "storage.bucketViewer",
    ),
}  # fmt: skip
ROLES["preview"] = ROLES["read"]
NODES_ROLE = "roles/container.defaultNodeServiceAccount"

repository = pipeline.read_repository()
regions = pipeline.read_regions("gcp", "project")
project = next(iter(regions.values()))["project"]
key_place = pipeline.parse_secrets_provider(
    f"gcpkms://projects/{project}/locations/<region>/keyRings/<ring>/cryptoKeys/<key>"
)
if key_place:
    pipeline.require_other_location(
        key_place[0], [x["region"] for x in regions.values()], "secretsprovider"
    )
pipeline.require_settings(regions, "readers", f"warren-read@{project}.iam.gserviceaccount.com")
pipeline.require_settings(
    regions, "previewers", f"warren-preview@{project}.iam.gserviceaccount.com"
)

provider = gcp.Provider("gcp", project=project)
apis = [
    gcp.projects.Service(
        api,
        service=f"{api}.googleapis.com",
        disable_on_destroy=False,
        opts=pulumi.ResourceOptions(provider=provider),
    )
    for api in APIS
]
opts = pulumi.ResourceOptions(provider=provider, depends_on=apis)
protected = pulumi.ResourceOptions(provider=provider, depends_on=apis, protect=True)


def create_state(
    location: str, ring_name: str, key_name: str
) -> tuple[gcp.storage.Bucket, gcp.kms.CryptoKey]:
    """Creates the state's storage and its key."""
    bucket = gcp.storage.Bucket(
        "state",
        name=f"{project}-warren-state",
        location=location.upper(),
        uniform_bucket_level_access=True,
        public_access_prevention="enforced",
        versioning={"enabled": True},
        lifecycle_rules=[
            {"action": {"type": "Delete"}, "condition": {"days_since_noncurrent_time": 90}}
        ],
        opts=protected,
    )
    ring = gcp.kms.KeyRing("state", name=ring_name, location=location, opts=protected)
    key = gcp.kms.CryptoKey(
        "state",
        name=key_name,
        key_ring=ring.id,
        rotation_period=f"{365 * 24 * 3600}s",
        opts=protected,
    )
    return bucket, key


state = create_state(*key_place) if key_place else None

# The repository's ID is in every token, whichever form its subject has.
pool = gcp.iam.WorkloadIdentityPool("github", workload_identity_pool_id="warren-github", opts=opts)
github = gcp.iam.WorkloadIdentityPoolProvider(
    "github",
    workload_identity_pool_id=pool.workload_identity_pool_id,
    workload_identity_pool_provider_id="github",
    oidc={"issuer_uri": pipeline.ISSUER},
    attribute_condition=f"assertion.repository_id == '{repository.id}'",
    attribute_mapping={"google.subject": "assertion.repository_id + ':' + assertion.environment"},
    opts=opts,
)

variables: dict[str, dict[str, pulumi.Input[str]]] = {}
for name, environments in pipeline.ENVIRONMENTS.items():
    account = gcp.serviceaccount.Account(name, account_id=f"warren-{name}", opts=opts)
    for environment in environments:
        gcp.serviceaccount.IAMMember(
            environment,
            service_account_id=account.name,
            role="roles/iam.workloadIdentityUser",
            member=pulumi.Output.concat(
                "principal://iam.googleapis.com/",
                pool.name,
                f"/subject/{repository.id}:{environment}",
            ),
            opts=opts,
        )
    member = pulumi.Output.concat("serviceAccount:", account.email)
    for role in ROLES[name]:
        gcp.projects.IAMMember(
            f"{name}-{role}", project=project, role=f"roles/{role}", member=member, opts=opts
        )
    if name == "deploy":
        gcp.projects.IAMMember(
            "deploy-grants",
            project=project,
            role="roles/resourcemanager.projectIamAdmin",
            member=member,
            condition={
                "title": "Only the nodes' role",
                "expression": "api.getAttribute('iam.googleapis.com/modifiedGrantsByRole', [])"
                f".hasOnly(['{NODES_ROLE}'])",
            },
            opts=opts,
        )
    on_bucket, on_key = "roles/storage.objectUser", "roles/cloudkms.cryptoKeyEncrypterDecrypter"
    if name in pipeline.READ_ONLY:
        on_bucket, on_key = "roles/storage.objectViewer", "roles/cloudkms.cryptoKeyDecrypter"
    if state:
        bucket, key = state
        gcp.storage.BucketIAMMember(
            name, bucket=bucket.name, role=on_bucket, member=member, opts=opts
        )
        gcp.kms.CryptoKeyIAMMember(
            name, crypto_key_id=key.id, role=on_key, member=member, opts=opts
        )
    variables[name] = {"GCP_PROVIDER": github.name, "GCP_ACCOUNT": account.email}

pipeline.export_commands(
    repository, state and pulumi.Output.concat("gs://", state[0].name), variables
)
