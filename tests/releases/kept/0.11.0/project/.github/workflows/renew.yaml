# Every day: renews the certificates that are due, and changes nothing else.
# Nobody approves it, so its environment has a role that can do little else, and main as its only branch.
name: renew

on:
  schedule:
    - cron: "47 9 * * *"
  workflow_dispatch:

permissions: {}

jobs:
  renew:
    permissions:
      actions: read # to see which runs may hold Pulumi's lock
      contents: read
      id-token: write # to sign in to the clouds by OIDC
    strategy:
      fail-fast: false
      matrix:
        stack: ${{ fromJSON(vars.STACKS || '["prod"]') }}
    concurrency:
      group: renew-${{ matrix.stack }}
      cancel-in-progress: false
    uses: ./.github/workflows/pulumi.yaml # zizmor: ignore[self-repository] actionlint knows only ./
    secrets:
      KUBECONFIG_TEXT: ${{ secrets.KUBECONFIG_TEXT }}
      PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
      PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
    with:
      stack: ${{ matrix.stack }}
      environment: ${{ matrix.stack }}-renew
      runner: ${{ vars.RUNNER }}
      command: renew
