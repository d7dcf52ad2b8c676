# The estate as a component for programs in any Pulumi language: docs/own-project.md#other-pulumi-languages.
runtime:
  name: python
  options:
    toolchain: pip # or Pulumi would find uv.lock, and need uv on PATH
