"""Variables that say whether Pulumi writes its state after each step, or only at an update's end.

Writing takes much of an update's time. The README's tests and updates that end early keep Pulumi's default.
"""

AFTER_EACH_STEP = {"PULUMI_SKIP_CHECKPOINTS": "false"}
AT_THE_END = {"PULUMI_SKIP_CHECKPOINTS": "true"}
