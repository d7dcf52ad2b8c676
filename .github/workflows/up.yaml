# After a merge: tests, the clouds' preview, and `pulumi up` once the environment's reviewers agree.
# The approval is the GitHub environment's: "required reviewers", and main as its only branch.
name: up

on:
  push:
    branches: [main]
  workflow_dispatch:
    inputs:
      refresh:
        description: Read the resources first, and so repair drift
        type: boolean
        default: false

permissions: {}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: "3.12"
      - name: Test the program, and plan every stack file against the policies
        run: |
          python -m venv .venv
          source .venv/bin/activate
          pip install -r requirements.txt && pytest

  preview:
    needs: test
    permissions:
      contents: read
      id-token: write # to sign in to the clouds by OIDC
    uses: ./.github/workflows/pulumi.yaml
    secrets:
      KUBECONFIG_TEXT: ${{ secrets.KUBECONFIG_TEXT }}
      PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
      PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
    with:
      stack: prod
      environment: prod-read
      command: preview
      refresh: ${{ inputs.refresh && 'yes' || '' }}

  prod:
    needs: preview
    # One at a time, and never stopped half way; of those that wait, the newest goes.
    concurrency:
      group: up-prod
      cancel-in-progress: false
    permissions:
      contents: read
      id-token: write # to sign in to the clouds by OIDC
    uses: ./.github/workflows/pulumi.yaml
    secrets:
      KUBECONFIG_TEXT: ${{ secrets.KUBECONFIG_TEXT }}
      PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
      PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
    with:
      stack: prod
      environment: prod
      command: up
      refresh: ${{ inputs.refresh && 'yes' || '' }}
