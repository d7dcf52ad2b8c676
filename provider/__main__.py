"""The plugin's entry point: Pulumi runs this folder, and requests schema and components from it."""

from __future__ import annotations

import sys
from pathlib import Path

import pulumi.provider

# Pulumi runs a folder, not an installed package, so add its parent with the components to sys.path.
sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from provider.construct import ComponentProvider
from provider.inputs import References

pulumi.runtime.register_resource_module("warren", "index", References())
pulumi.provider.main(ComponentProvider(), sys.argv[1:])
