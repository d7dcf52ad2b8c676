"""The offline plan: what `up` would change, and how two versions of a project differ."""
