name: orders
description: An application that brings its brokers along
runtime:
  name: python
  options:
    virtualenv: venv
main: .
