"""Runs the programs of examples/components under `warren.testing`, with what each needs from outside."""

from pathlib import Path

import yaml

from warren import testing

CONFIG = {"password": "my own secret", "image": "worker:1", "platform": "acme/platform/prod"}
REGION_CONFIG = {
    "dr": {"primary": "east", "standby": ["west"]},
    "peers": {"east": {"host": "192.0.2.1", "cluster_name": "project-east-east"}},
    "caKey": "key",
    "caCertificate": """\
-----BEGIN CERTIFICATE-----
MIIBfDCCASGgAwIBAgIUcnudazHZaJqSz8MiCQ5uUPiZW+MwCgYIKoZIzj0EAwIw
EjEQMA4GA1UEAwwHZXhhbXBsZTAgFw0yNjEyMzEwOTE4NTlaGA8yMTI2MTIwNzA5
MTg1OVowEjEQMA4GA1UEAwwHZXhhbXBsZTBZMBMGByqGSM49AgEGCCqGSM49AwEH
A0IABMGT7cHzVB/xBbXFTw12pZ8xdknQKKRp8tLrSjl/akH4R0vLI8FaTCza5S7x
3/nJjr7wjADYG3YbX9yLHSJTZDOjUzBRMB0GA1UdDgQWBBR5YzMKN8+Xn98OcDkp
PbnVQrnzQTAfBgNVHSMEGDAWgBR5YzMKN8+Xn98OcDkpPbnVQrnzQTAPBgNVHRMB
Af8EBTADAQH/MAoGCCqGSM49BAMCA0kAMEYCIQCBGah+0SxyGnnvLp4eRLEWnn9r
Fp75sYeavlYILaQWLwIhALKGJpmhzM70WETM/jkvAOSscPEyHTmbLKcg0UNZmYeY
-----END CERTIFICATE-----
""",
}


def describe_vpc(number):
    subnets = [f"subnet-0{number}{position}{'a' * 14}" for position in range(6)]
    return {
        "id": f"vpc-0{number}{'a' * 15}",
        "cidr": f"10.{number}.0.0/16",
        "private_subnets": subnets[:3],
        "public_subnets": subnets[3:],
        "egress": [f"198.51.100.{number}/32"],
    }


NETWORK = {
    "us-east-2": describe_vpc(1),
    "us-west-2": describe_vpc(2),
    "offices": ["203.0.113.0/24"],
}


def list_examples(folder: Path) -> list[Path]:
    """Returns the programs, without the unit test and this module's own copy."""
    return sorted(
        file for file in folder.glob("*.py") if not file.stem.startswith(("test_", "example_"))
    )


def read_stack_file(file: Path) -> dict:
    """Returns a stack file for an example in the project `shop`, with its secrets encrypted."""
    if file.stem == "three_clouds":
        document = yaml.safe_load(file.with_suffix(".yaml").read_text("utf-8"))
    else:
        document = {"config": {f"shop:{key}": one for key, one in (CONFIG | REGION_CONFIG).items()}}
    secrets = ("password", "caKey", "key", "partnerPassword")
    document["config"] |= {f"shop:{key}": {"secure": "v1:AAAA"} for key in secrets}
    return document


def run_example(file: Path, *, preview=False) -> testing.Stack:
    stacks = {"acme/network/prod": NETWORK}
    if file.stem == "team_stack":
        stacks[CONFIG["platform"]] = testing.run_program(file.with_stem("platform_stack")).outputs
    if file.stem == "three_clouds":
        return testing.run_program(
            file, preview=preview, config=read_stack_file(file)["config"], project="shop"
        )
    if file.stem == "region_stack":
        config = CONFIG | REGION_CONFIG
        return testing.run_program(file, preview=preview, config=config, stack="west")
    return testing.run_program(file, preview=preview, config=CONFIG, stacks=stacks)
