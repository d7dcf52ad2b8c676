name: small
runtime: python
