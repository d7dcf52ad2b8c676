name: warren
description: Rules for RabbitMQ clusters, their Kubernetes clusters and their cloud resources
runtime:
  name: python
  options:
    toolchain: pip
    virtualenv: ../.venv
