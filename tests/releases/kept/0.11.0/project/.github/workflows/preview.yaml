# What a pull request would change. Everybody, forks included, gets the offline plan, made without any
# secret. The clouds' own preview runs the branch's code with an identity that reads production's state, keys
# and passwords in it. So only this repository's branches get it, and only if its environment has required
# reviewers, who are asked after the plan's comment is posted. comment.yaml shows the results.
name: preview

on:
  pull_request:

permissions: {}

concurrency:
  group: preview-${{ github.event.pull_request.number }}
  cancel-in-progress: true

jobs:
  # The test that `up` needs after the merge.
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
          python-version: "3.15"
      - name: Test the program
        run: |
          python -m venv .venv
          source .venv/bin/activate
          pip install -r requirements.txt && pytest

  plan:
    name: plan ${{ matrix.stack }}
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        stack: ${{ fromJSON(vars.STACKS || '["dev", "prod"]') }}
    env:
      STACK: ${{ matrix.stack }}
      BASE: ${{ github.base_ref }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # the plan compares with the base branch
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: "3.15"
      - name: Install what the program needs
        run: |
          python -m venv .venv
          .venv/bin/pip install --quiet --no-compile --requirement requirements.txt
          echo "$PWD/.venv/bin" >> "$GITHUB_PATH"
      - name: Plan against the base branch
        run: |
          mkdir plans
          # The comment is written whatever the outcome: a broken policy is what it has to show.
          code=0
          python -m warren plan --stack "$STACK" --against "origin/$BASE" --policies --markdown \
            > "plans/plan-$STACK.md" || code=$?
          cat "plans/plan-$STACK.md" >> "$GITHUB_STEP_SUMMARY"
          exit "$code"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: success() || failure() # a broken policy is what the comment has to show
        with:
          name: plan-${{ matrix.stack }}
          path: plans/
          retention-days: 7
          if-no-files-found: error

  reviewed:
    name: an environment with reviewers
    # A fork's run gets no identity; one of Dependabot's does not either.
    if: >-
      github.event.pull_request.head.repo.full_name == github.repository &&
      github.event.pull_request.user.login != 'dependabot[bot]'
    needs: plan
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      actions: read # the environment's protection
    outputs:
      has_reviewers: ${{ steps.reviewers.outputs.exist }}
    env:
      GH_TOKEN: ${{ github.token }}
      REPO: ${{ github.repository }}
      STACKS: ${{ vars.STACKS || '["prod"]' }}
    steps:
      - name: Look for reviewers
        id: reviewers
        run: |
          for stack in ${STACKS//[][\",]/ }; do
            reviewers=$(gh api "repos/$REPO/environments/$stack-preview" --jq \
              '[.protection_rules[] | select(.type == "required_reviewers") | .reviewers[]] | length') || reviewers=0
            if ! [ "${reviewers:-0}" -gt 0 ]; then
              echo "::notice::No required reviewers were found in $stack-preview, so the clouds' preview comes after" \
                "the merge. Keep $stack-preview limited to main (warren docs pipeline)."
              exit 0
            fi
          done
          echo "exist=yes" >> "$GITHUB_OUTPUT"
      - name: Refuse a runner that deploys
        if: steps.reviewers.outputs.exist == 'yes' && vars.RUNNER_PREVIEW != ''
        env:
          PREVIEW: ${{ vars.RUNNER_PREVIEW }}
          DEPLOYING: ${{ vars.RUNNER }}
          FAILOVER: ${{ vars.RUNNER_FAILOVER }}
        run: |
          if [[ $PREVIEW == "$DEPLOYING" || $PREVIEW == "$FAILOVER" ]]; then
            echo "::error::A branch's code must not run where the deploying role signs in." \
              "Set the repository's variable RUNNER_PREVIEW to a label of its own (warren docs pipeline)."
            exit 1
          fi

  # The end of this run starts comment.yaml too, but that is after the approval.
  comment:
    needs: reviewed
    if: needs.reviewed.outputs.has_reviewers == 'yes'
    permissions:
      actions: read # the plans
      pull-requests: write # the comment
    uses: ./.github/workflows/comment.yaml # zizmor: ignore[self-repository] actionlint knows only ./

  preview:
    needs: comment
    permissions:
      actions: read # to see which runs may hold Pulumi's lock
      contents: read
      id-token: write # to sign in to the clouds by OIDC
    strategy:
      fail-fast: false
      matrix:
        stack: ${{ fromJSON(vars.STACKS || '["prod"]') }}
    uses: ./.github/workflows/pulumi.yaml # zizmor: ignore[self-repository] actionlint knows only ./
    secrets:
      KUBECONFIG_TEXT: ${{ secrets.KUBECONFIG_TEXT }}
      PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
      PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
    with:
      stack: ${{ matrix.stack }}
      environment: ${{ matrix.stack }}-preview
      runner: ${{ vars.RUNNER_PREVIEW }}
      command: preview
