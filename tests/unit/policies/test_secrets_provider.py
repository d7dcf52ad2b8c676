"""Production's secrets are encrypted by a key that somebody guards."""

from dataclasses import replace
from pathlib import Path

import pytest
import yaml

from tests.support.dev_values import dev
from tests.support.paths import DEV_FILE, PROJECT, ROOT
from tests.support.stack_files import FILES, VARIANTS
from warren.components.settings import SettingsError
from warren.components.settings.running import load
from warren.plan.model import Plan
from warren.plan.policies import check_plan
from warren.policies import secrets_provider
from warren.project.project import read_project


@pytest.mark.parametrize("provider", ["", "passphrase", "default"])
def test_passphrase_provider_is_refused_in_production(provider: str) -> None:
    (found,) = secrets_provider.check_secrets_provider(provider, "prod", production=True)
    assert (found.rule, found.level) == ("secrets-provider", "mandatory")
    assert "change-secrets-provider" in found.remedy
    assert secrets_provider.check_secrets_provider(provider, "dev", production=False) == []


@pytest.mark.parametrize("provider", ["awskms://alias/x", "gcpkms://x", "azurekeyvault://x"])
def test_cloud_kms_provider_is_accepted(provider: str) -> None:
    assert secrets_provider.check_secrets_provider(provider, "prod", production=True) == []


@pytest.mark.parametrize("name", FILES)
def test_repository_stacks_have_a_valid_secrets_provider(name: str) -> None:
    written = yaml.safe_load(VARIANTS[name].read_text("utf-8"))
    provider = written.get("secretsprovider", "")
    if VARIANTS[name].parent == PROJECT:
        assert read_project(PROJECT, name).secrets_provider == provider
    production = bool(written["config"].get("warren:production"))
    assert secrets_provider.check_secrets_provider(provider, name, production=production) == []
    regions, dr = (written["config"].get(f"warren:{key}") for key in ("regions", "dr"))
    assert secrets_provider.check_key_location(provider, name, regions, dr) == []


@pytest.mark.parametrize(
    ("provider", "primary", "is_warned"),
    [
        ("awskms://alias/x?region=us-east-1", "use1", True),
        ("awskms://alias/x?awssdk=v2&region=us-east-1", "use1", True),
        ("awskms:///arn:aws:kms:us-east-1:123456789012:key/0a1b", "use1", True),
        ("gcpkms://projects/p/locations/asia-northeast1/keyRings/r/cryptoKeys/k", "ane1", True),
        ("gcpkms://projects/p/locations/asia/keyRings/r/cryptoKeys/k", "ane1", False),
        ("awskms://alias/x?region=us-east-1", "ane1", False),
        ("azurekeyvault://x.vault.azure.net/keys/k", "weu", False),
    ],
)
def test_a_key_in_the_primarys_region_gets_a_warning(provider, primary, is_warned) -> None:
    project = read_project(PROJECT, "prod")
    project.section("dr")["primary"] = primary
    report = check_plan(Plan("prod", [], {}), replace(project, secrets_provider=provider))
    found = [(item.rule, item.level) for item in report.violations]
    assert found == ([(secrets_provider.LOCATION_NAME, "advisory")] if is_warned else [])


def test_an_empty_passphrase_stops_the_program(monkeypatch: pytest.MonkeyPatch) -> None:
    """Under plain `pulumi up` too, which takes it without a word."""
    import json

    config = {
        f"warren:{key}": value if isinstance(value, str) else json.dumps(value)
        for key, value in (dev() | {"production": True}).items()
    }
    monkeypatch.setenv("PULUMI_CONFIG", json.dumps(config))
    monkeypatch.setenv("PULUMI_CONFIG_PASSPHRASE", "something")
    load(lambda _: None)
    monkeypatch.setenv("PULUMI_CONFIG_PASSPHRASE", "")
    with pytest.raises(SettingsError, match="would not be encrypted"):
        load(lambda _: None)


def test_comparison_checks_the_secrets_provider(tmp_path: Path) -> None:
    """Its versions are described each by itself, and judged there."""
    from warren.plan.comparison import description

    for name in ("Pulumi.yaml", "__main__.py"):
        (tmp_path / name).symlink_to(ROOT / name)
    written = yaml.safe_load(DEV_FILE.read_text("utf-8"))
    written["config"]["warren:production"] = True
    (tmp_path / "Pulumi.t.yaml").write_text(yaml.safe_dump(written), "utf-8")
    found = description.describe_project(
        read_project(tmp_path, "t"), "salt", {}, check_policies=True
    )["violations"]
    assert secrets_provider.NAME in {item["rule"] for item in found}
