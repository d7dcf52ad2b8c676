# After a merge: tests, and the clouds' preview. Production changes only when a person starts this workflow
# with the commit whose preview they have read: a private repository has required reviewers only with Enterprise.
name: up

on:
  push:
    branches: [main]
  workflow_dispatch:
    inputs:
      commit:
        description: The head of main, to deploy it; empty for a preview alone
        type: string
        default: ""
      stack:
        description: The stack
        type: string
        default: prod
      refresh:
        description: Read the resources first, and so repair drift
        type: boolean
        default: false
      unlock:
        description: The time of a stale lock to remove, as the error gives it
        type: string
        default: ""

permissions: {}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
    steps:
      - name: Refuse a commit that is not the head
        if: inputs.commit != ''
        env:
          COMMIT: ${{ inputs.commit }}
        run: |
          if [[ ${#COMMIT} -lt 7 || $GITHUB_SHA != "$COMMIT"* ]]; then
            echo "::error::The head of $GITHUB_REF_NAME is ${GITHUB_SHA:0:7}. Read its preview, and name that commit."
            exit 1
          fi
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: "3.15"
      - name: Test the program, and plan every stack file against the policies
        run: |
          python -m venv .venv
          source .venv/bin/activate
          pip install -r requirements.txt && pytest

  preview:
    needs: test
    strategy:
      fail-fast: false
      matrix: # after a merge, all stacks
        stack: ${{ fromJSON(inputs.stack && format('["{0}"]', inputs.stack) || vars.STACKS || '["prod"]') }}
    permissions:
      actions: read # to see which runs may hold Pulumi's lock
      contents: read
      id-token: write # to sign in to the clouds by OIDC
    uses: ./.github/workflows/pulumi.yaml # zizmor: ignore[self-repository] actionlint knows only ./
    secrets:
      KUBECONFIG_TEXT: ${{ secrets.KUBECONFIG_TEXT }}
      PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
      PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
    with:
      stack: ${{ matrix.stack }}
      environment: ${{ matrix.stack }}-read
      runner: ${{ vars.RUNNER }}
      command: preview
      refresh: ${{ inputs.refresh && 'yes' || '' }}

  offer:
    name: how to deploy
    needs: preview
    if: inputs.commit == ''
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions: {}
    steps:
      - name: Give the command that deploys
        env:
          REFRESH: ${{ inputs.refresh && ' --field refresh=true' || '' }}
          STACKS: ${{ inputs.stack || vars.STACKS || 'prod' }}
        run: |
          for stack in ${STACKS//[][\",]/ }; do
            [ "$stack" = prod ] && named='' || named=" --field stack=$stack"
            printf 'Nothing was deployed. To deploy the preview of %s:\n\n    gh workflow run up.yaml --field commit=%s%s\n' \
              "$stack" "${GITHUB_SHA:0:12}" "$named$REFRESH" | tee --append "$GITHUB_STEP_SUMMARY"
          done

  prod:
    name: ${{ inputs.stack || 'prod' }}
    needs: preview
    if: inputs.commit != ''
    # One at a time, and never stopped half way; of those that wait, the newest goes.
    concurrency:
      group: up-${{ inputs.stack || 'prod' }}
      cancel-in-progress: false
    permissions:
      actions: read # to see which runs may hold Pulumi's lock
      contents: read
      id-token: write # to sign in to the clouds by OIDC
    uses: ./.github/workflows/pulumi.yaml # zizmor: ignore[self-repository] actionlint knows only ./
    secrets:
      KUBECONFIG_TEXT: ${{ secrets.KUBECONFIG_TEXT }}
      PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
      PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
    with:
      stack: ${{ inputs.stack || 'prod' }}
      environment: ${{ inputs.stack || 'prod' }}
      runner: ${{ vars.RUNNER }}
      command: up
      unlock: ${{ inputs.unlock }}
      refresh: ${{ inputs.refresh && 'yes' || '' }}
