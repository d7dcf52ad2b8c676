"""warren's rules as a Pulumi policy pack: `pulumi preview --policy-pack policies`."""

from pathlib import Path

from warren.policies.pack import serve_policy_pack

serve_policy_pack(Path(__file__).resolve().parents[1])
