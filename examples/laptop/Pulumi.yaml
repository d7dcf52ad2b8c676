name: laptop
runtime: python
