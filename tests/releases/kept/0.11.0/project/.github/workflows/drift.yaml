# Every night: is what is there still what is written? A run that fails says where it is not.
# It also reports a lock that a killed update has left.
name: drift

on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions: {}

jobs:
  drift:
    permissions:
      actions: read # to see which runs may hold Pulumi's lock
      contents: read
      id-token: write # to sign in to the clouds by OIDC
    strategy:
      fail-fast: false
      matrix:
        stack: ${{ fromJSON(vars.STACKS || '["prod"]') }}
    concurrency:
      group: drift-${{ matrix.stack }}
      cancel-in-progress: false
    uses: ./.github/workflows/pulumi.yaml # zizmor: ignore[self-repository] actionlint knows only ./
    secrets:
      KUBECONFIG_TEXT: ${{ secrets.KUBECONFIG_TEXT }}
      PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
      PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
    with:
      stack: ${{ matrix.stack }}
      environment: ${{ matrix.stack }}-read
      runner: ${{ vars.RUNNER }}
      command: drift
