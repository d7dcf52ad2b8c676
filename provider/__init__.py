"""A component provider, which makes the components available in every Pulumi language."""
