name: laptop
runtime:
  name: python
  options:
    toolchain: pip # or Pulumi would find uv.lock, and need uv on PATH
