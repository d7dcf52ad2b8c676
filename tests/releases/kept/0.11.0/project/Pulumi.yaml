name: mq
description: RabbitMQ across clouds and regions
runtime:
  name: python
  options:
    toolchain: pip
    virtualenv: .venv
