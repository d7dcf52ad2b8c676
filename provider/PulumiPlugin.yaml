# The estate as a component for programs in any Pulumi language: docs/component-provider.md.
runtime:
  name: python
  options:
    toolchain: pip # or Pulumi would find uv.lock, and need uv on PATH
