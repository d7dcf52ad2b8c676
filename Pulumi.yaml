name: warren
description: RabbitMQ across clouds and regions
runtime:
  name: python
  options:
    toolchain: pip # or Pulumi would find uv.lock, and need uv on PATH
    virtualenv: .venv
main: .
