name: orders
description: An application that brings its brokers along
runtime:
  name: python
  options:
    toolchain: pip # or Pulumi would find uv.lock, and need uv on PATH
    virtualenv: venv
main: .
