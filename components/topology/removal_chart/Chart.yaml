apiVersion: v2
name: warren-removal
description: Runs a Job when the release is uninstalled, and creates nothing until then.
version: 1.0.0
