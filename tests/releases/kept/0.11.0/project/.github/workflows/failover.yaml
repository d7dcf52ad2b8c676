# Started by hand when the primary is lost. It writes the new roles into the stack file and runs `pulumi up`,
# or, if that would deploy more or meet a lock, or the roles stand in the program, runs `warren failover`.
# That command also serves if the state or its key is lost too. Then the workflow pushes the stack file to a branch.
# If it can't run, `warren docs disaster-recovery` has the ways that need neither GitHub nor Pulumi.
name: failover

on:
  workflow_dispatch:
    inputs:
      to:
        description: The region that becomes primary
        type: string
        required: true
      lost:
        description: The lost primary
        type: string
        required: true
      without:
        description: Other lost regions, such as a witness or a linked cluster, separated by commas
        type: string
        default: ""
      stack:
        description: The stack; with a stack for each region, the survivor's
        type: string
        default: prod
      update:
        description: Fail over by an update in any case, which runs the program at the head of main
        type: boolean
        default: false
      unlock:
        description: The time of a stale lock to remove, as the error gives it
        type: string
        default: ""

run-name: Fail over from ${{ inputs.lost }} to ${{ inputs.to }}

permissions: {}

jobs:
  failover:
    # Not the group of up.yaml, which a deployment holds while it waits for its approval.
    concurrency:
      group: failover-${{ inputs.stack || 'prod' }}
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
      runner: ${{ vars.RUNNER_FAILOVER || vars.RUNNER }}
      command: failover
      update: ${{ inputs.update && 'yes' || '' }}
      unlock: ${{ inputs.unlock }}
      to: ${{ inputs.to }}
      lost: ${{ inputs.lost }}
      without: ${{ inputs.without }}

  # A job of its own, so that nothing that is signed in to a cloud may write to the repository.
  # A person opens the pull request: a workflow that may open one may also approve one.
  propose:
    name: propose the stack file
    needs: failover
    if: always()
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      contents: write # the branch
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: stack-file
          merge-multiple: true
      - name: Push the stack file
        env:
          GH_TOKEN: ${{ github.token }}
          TITLE: Fail over from ${{ inputs.lost }} to ${{ inputs.to }}
          RESULT: ${{ needs.failover.result }}
        run: |
          if git diff --quiet; then
            echo "The stack file has not changed: there is nothing to propose. If the roles stand in your" \
              "program, write those that the failover has printed."
            exit 0
          fi
          branch="failover/$GITHUB_RUN_ID-$GITHUB_RUN_ATTEMPT"
          run="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/actions/runs/$GITHUB_RUN_ID"
          git -c user.name='github-actions[bot]' \
            -c user.email='41898282+github-actions[bot]@users.noreply.github.com' \
            commit --quiet --all --message "$TITLE" --message "$run"
          git -c credential.helper='!gh auth git-credential' push origin "HEAD:refs/heads/$branch"
          link="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/compare/main...$branch?expand=1"
          echo "The failover's result: $RESULT. Open this pull request, merge it, and deploy it: $link" |
            tee --append "$GITHUB_STEP_SUMMARY"
