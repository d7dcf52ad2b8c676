name: warren
description: Rules for RabbitMQ clusters, their Kubernetes clusters and their cloud resources
runtime:
  name: python
  options:
    toolchain: pip # or Pulumi would find uv.lock, and need uv on PATH
    virtualenv: ../.venv
