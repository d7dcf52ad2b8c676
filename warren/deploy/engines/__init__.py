"""The engines that deploy a stack: the pulumi CLI, or the embedded engine."""
