"""The names by which `warren` and its embedded engine communicate with the program's guards."""

READ_STATE = "pulumi:pulumi:readStackResourceOutputs"
"""The engine's function that returns `outputs`: each resource of a stack by its URN, with `type` and
`outputs`. The embedded engine adds the keys that `components/state/records.py` reads."""

SKIPS_LOST = "skipsLostRegions"
"""A further key of that answer: true if the engine leaves lost regions alone by itself."""

UNCHANGED = "unchangedResources"
"""A further key of that answer: the URNs of the resources that this update does not change, if the engine
knows them."""

DOCUMENTS = "definitionsDocuments"
"""The only key of that answer in a plan without guards: as `outputs`, but only with the regions' brokers,
definitions, topology Jobs and agents' configuration."""

LIVE_ROLE = "command:live_role"
"""The config key with the `epoch` and the `primary` that `warren up` has found in the running stack."""

CHECKED_LOSSES = "command:checked_losses"
"""The config key with the losses that `warren up` accepts for one run, named as in `warren:accept_loss`."""

IS_BASE = "command:is_base"
"""The config key that is set while `warren plan --against` runs the earlier version. That version is deployed
already, so its unsafe declarations are not refused."""

SAFEGUARD = "warren:guards:Safeguard"
"""The type of the empty resource that protects a component by default. `warren down` deletes it."""

LOST_CONTEXT = "none, since the region is in dr.lost"
"""The context of a lost region's Kubernetes provider. No kubeconfig has it."""

ALL_PROPERTIES = "*"
"""The entry of `ignore_changes` by which a deployed resource stays as it is."""
