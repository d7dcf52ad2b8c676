# One stack, one command, signed in to the clouds by OIDC. The other workflows call this one.
#
# `warren docs pipeline` lists the GitHub environments to create, with their variables and secrets.
# `warren docs clouds` has the permissions of the deploying role and, under "Reading roles", of the other one.
# Keep the state, its key, AWS_REGION and the runner out of the primary's region, or they are lost with it.
name: pulumi

on:
  workflow_call:
    inputs:
      stack:
        description: Pulumi.<stack>.yaml
        type: string
        required: true
      environment:
        description: GitHub environment whose roles are used
        type: string
        required: true
      command:
        description: preview, up, drift, renew or failover
        type: string
        required: true
      runner:
        description: The runner's label; none for GitHub's standard runner
        type: string
        default: ""
      unlock:
        description: In an update or a failover, the time of a lock to remove
        type: string
        default: ""
      update:
        description: In a failover, any text makes it an update with the head of main
        type: string
        default: ""
      refresh:
        description: In a preview or an update, any text makes it read the resources first, which repairs drift
        type: string
        default: ""
      to:
        description: In a failover, the new primary
        type: string
        default: ""
      lost:
        description: In a failover, the lost region
        type: string
        default: ""
      without:
        description: In a failover, other lost regions
        type: string
        default: ""
    # The environment holds them, but GitHub passes on only those that the caller names.
    secrets:
      KUBECONFIG_TEXT:
        description: The kubeconfig of clusters that the stack does not create
      PULUMI_ACCESS_TOKEN:
        description: For a state in Pulumi Cloud
      PULUMI_CONFIG_PASSPHRASE:
        description: For a stack without a secrets provider

permissions: {}

jobs:
  pulumi:
    name: ${{ inputs.command }} ${{ inputs.stack }}
    runs-on: ${{ inputs.runner || 'ubuntu-24.04' }}
    timeout-minutes: 120
    environment: ${{ inputs.environment }}
    permissions:
      actions: read # to see which runs may hold Pulumi's lock
      contents: read
      id-token: write # to sign in to the clouds by OIDC
    env:
      STACK: ${{ inputs.stack }}
      REFRESH: ${{ inputs.refresh && '--refresh' || '' }}
      PULUMI_BACKEND_URL: ${{ vars.PULUMI_BACKEND_URL }}
      PULUMI_SKIP_UPDATE_CHECK: "true"
      ARM_USE_OIDC: "true"
      ARM_CLIENT_ID: ${{ vars.AZURE_CLIENT }}
      ARM_TENANT_ID: ${{ vars.AZURE_TENANT }}
      ARM_SUBSCRIPTION_ID: ${{ vars.AZURE_SUBSCRIPTION }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          ref: ${{ inputs.command != 'preview' && 'refs/heads/main' || '' }}
          fetch-depth: ${{ inputs.command == 'up' && '0' || '1' }} # with the failovers' branches
      # In this job, so that it comes after every approval and queue, and again in a re-run.
      - name: Refuse all but the head of main
        if: inputs.command != 'preview' && inputs.command != 'drift'
        run: |
          if [ "$(git rev-parse HEAD)" != "$GITHUB_SHA" ]; then
            echo "::error::This run is of $GITHUB_SHA, which is not the head of main. Start a new run."
            exit 1
          fi
      - name: Refuse a run that a workflow has started
        if: inputs.command == 'up' || inputs.command == 'failover'
        run: |
          if [ "$GITHUB_TRIGGERING_ACTOR" = 'github-actions[bot]' ]; then
            echo "::error::Only a person may change $STACK. Start the run yourself."
            exit 1
          fi
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: "3.15"
          cache: pip
          cache-dependency-path: "*.txt"
      - name: Install the Pulumi CLI
        uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
        with:
          pulumi-version: 3.280.0
      - name: Install what the program needs
        id: install
        run: |
          python -m venv .venv
          .venv/bin/pip install --quiet --no-compile --requirement requirements.txt
          echo "$PWD/.venv/bin" >> "$GITHUB_PATH"
      - name: Refuse a runner that no cluster lets in
        env:
          RUNNER_LABEL: ${{ inputs.runner }}
          COMMAND: ${{ inputs.command }}
        run: python -m warren.setup.new_project.runner_check "$STACK" "$RUNNER_LABEL" "$COMMAND"
      - name: Warn that a failover has no runner of its own
        if: inputs.command == 'drift' && inputs.runner != ''
        env:
          RUNNER_LABEL: ${{ inputs.runner }}
          FAILOVER_LABEL: ${{ vars.RUNNER_FAILOVER || vars.RUNNER }}
        run: |
          if [ "$FAILOVER_LABEL" = "$RUNNER_LABEL" ]; then
            echo "::warning::A failover would wait while $RUNNER_LABEL is busy." \
              "Set the repository's variable RUNNER_FAILOVER to another label (warren docs pipeline)."
          fi

      - name: Sign in to the state and to existing clusters
        env:
          KUBECONFIG_TEXT: ${{ secrets.KUBECONFIG_TEXT }}
          PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
          PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
        run: |
          for name in PULUMI_ACCESS_TOKEN PULUMI_CONFIG_PASSPHRASE; do
            [ -z "${!name}" ] || echo "$name=${!name}" >> "$GITHUB_ENV"
          done
          if [ -n "$KUBECONFIG_TEXT" ]; then
            (umask 077 && printf '%s\n' "$KUBECONFIG_TEXT" > "$RUNNER_TEMP/kubeconfig")
            # Pulumi keeps the path in its state, so a path that differs between runners would be drift.
            mkdir -p .warren && ln -sf "$RUNNER_TEMP/kubeconfig" .warren/kubeconfig
            echo "KUBECONFIG=.warren/kubeconfig" >> "$GITHUB_ENV"
          fi

      # A sign-in's cloud may be the lost one, so "Check the sign-ins" decides whether a failure ends the job.
      - name: Sign in to AWS
        id: aws
        if: vars.AWS_ROLE != ''
        continue-on-error: true
        timeout-minutes: 1
        uses: aws-actions/configure-aws-credentials@e6de054238d6b7531b4efff3b6587d9aade6a06c # v6.2.3
        with:
          role-to-assume: ${{ vars.AWS_ROLE }}
          aws-region: ${{ vars.AWS_REGION }}
          role-session-name: warren-${{ github.run_id }}
          # An IAM role allows 3600 unless told (warren docs clouds).
          role-duration-seconds: ${{ inputs.command == 'up' && '7200' || '3600' }}
          retry-max-attempts: 3
      # AWS_REGION has the state, and a failover can do without the state. The new primary's region is up.
      - name: Find the new primary's region of AWS
        id: survivor
        if: steps.aws.outcome == 'failure' && inputs.command == 'failover'
        env:
          PLACES: ${{ vars.AWS_PLACES }}
          TO: ${{ inputs.to }}
        run: |
          read -ra places <<< "$PLACES"
          for place in "${places[@]}"; do
            [ "${place%=*}" != "$TO" ] || echo "region=${place#*=}" >> "$GITHUB_OUTPUT"
          done
      - name: Sign in to AWS there
        id: aws-survivor
        if: steps.survivor.outputs.region != ''
        continue-on-error: true
        timeout-minutes: 1
        uses: aws-actions/configure-aws-credentials@e6de054238d6b7531b4efff3b6587d9aade6a06c # v6.2.3
        with:
          role-to-assume: ${{ vars.AWS_ROLE }}
          aws-region: ${{ steps.survivor.outputs.region }}
          role-session-name: warren-${{ github.run_id }}
          retry-max-attempts: 3
      - name: Keep the providers' default region
        if: steps.survivor.outputs.region != ''
        env:
          REGION: ${{ vars.AWS_REGION }}
        run: printf '%s=%s\n' AWS_REGION "$REGION" AWS_DEFAULT_REGION "$REGION" >> "$GITHUB_ENV"
      - name: Go on without AWS
        if: steps.aws.outcome == 'failure' && steps.aws-survivor.outcome != 'success'
        run: |
          echo "::warning::The sign-in to AWS failed. Whatever needs AWS will fail too."
          # AWS' provider does not start without credentials, even for a lost region that it asks nothing.
          printf '%s=not-signed-in\n' AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY >> "$GITHUB_ENV"

      - name: Sign in to Azure
        id: azure
        if: vars.AZURE_CLIENT != ''
        continue-on-error: true
        timeout-minutes: 1
        run: |
          set -o pipefail
          # Each program trades a fresh token of GitHub's for one of Entra's, whenever it needs one.
          # AAD_LOGIN_METHOD overrides the login of every kubeconfig, in this job only.
          token="$RUNNER_TEMP/azure-token"
          {
            echo "AAD_LOGIN_METHOD=workloadidentity"
            echo "AZURE_CLIENT_ID=$ARM_CLIENT_ID"
            echo "AZURE_TENANT_ID=$ARM_TENANT_ID"
            echo "AZURE_FEDERATED_TOKEN_FILE=$token"
          } >> "$GITHUB_ENV"
          # Pulumi's state and key in Azure take the token only from a file, and the token lasts minutes.
          umask 077
          write_token() {
            curl --fail --silent --show-error --retry 3 --max-time 20 \
              --header "Authorization: bearer $ACTIONS_ID_TOKEN_REQUEST_TOKEN" \
              "$ACTIONS_ID_TOKEN_REQUEST_URL&audience=api://AzureADTokenExchange" |
              jq --join-output --exit-status .value > "$token.new" && mv "$token.new" "$token"
          }
          write_token
          # The runner ends this loop with the job.
          while sleep 120; do write_token || true; done > /dev/null 2>&1 &
      - name: Install the AKS sign-in plugin
        if: vars.AZURE_CLIENT != ''
        continue-on-error: true
        timeout-minutes: 2
        run: |
          az aks install-cli --client-version 1.35.4 --install-location "$RUNNER_TEMP/kubectl" \
            --kubelogin-version 0.2.22 --kubelogin-install-location "$HOME/.local/bin/kubelogin"
          echo "$HOME/.local/bin" >> "$GITHUB_PATH"

      - name: Sign in to Google Cloud
        id: gcp
        if: vars.GCP_PROVIDER != ''
        continue-on-error: true
        timeout-minutes: 1
        uses: google-github-actions/auth@7c6bc770dae815cd3e89ee6cdf493a5fab2cc093 # v3.0.0
        with:
          workload_identity_provider: ${{ vars.GCP_PROVIDER }}
          service_account: ${{ vars.GCP_ACCOUNT }}
      - name: Go on without Google Cloud
        if: steps.gcp.outcome == 'failure'
        run: |
          echo "::warning::The sign-in to Google Cloud failed. Whatever needs Google Cloud will fail too."
          # Google's provider does not start without credentials either.
          echo "GOOGLE_OAUTH_ACCESS_TOKEN=not-signed-in" >> "$GITHUB_ENV"
          echo "PULUMI_GCP_SKIP_REGION_VALIDATION=true" >> "$GITHUB_ENV"
      - name: Install the GKE sign-in plugin
        if: vars.GCP_PROVIDER != ''
        continue-on-error: true
        timeout-minutes: 5
        uses: google-github-actions/setup-gcloud@aa5489c8933f4cc7a4f7d45035b3b1440c9c10db # v3.0.1
        with:
          install_components: gke-gcloud-auth-plugin
      - name: Check the sign-ins
        if: inputs.command != 'failover'
        env:
          AWS: ${{ steps.aws.outcome }}
          AZURE: ${{ steps.azure.outcome }}
          GCP: ${{ steps.gcp.outcome }}
        run: python -m warren.deploy.pipeline check-sign-ins --aws="$AWS" --azure="$AZURE" --gcp="$GCP"

      - name: Preview
        if: inputs.command == 'preview'
        run: |
          set -o pipefail
          mkdir plans
          pulumi preview --stack "$STACK" --diff --non-interactive --color never \
            --policy-pack policies ${REFRESH:+"$REFRESH"} 2>&1 | tee preview.txt
          {
            printf '## Preview of `%s`, by the clouds\n\n' "$STACK"
            printf '<details><summary>What would change</summary>\n\n````text\n'
            head --bytes 50000 preview.txt
            printf '\n````\n\n</details>\n'
          } > "plans/preview-$STACK.md"
          cat "plans/preview-$STACK.md" >> "$GITHUB_STEP_SUMMARY"
      - name: Keep the preview for the comment
        if: inputs.command == 'preview'
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: plan-preview-${{ inputs.stack }}
          path: plans/
          retention-days: 7
          if-no-files-found: error

      - name: Check the epoch and the lock
        if: inputs.command == 'up'
        env:
          GH_TOKEN: ${{ github.token }}
          UNLOCK: ${{ inputs.unlock }}
        run: python -m warren.deploy.pipeline check-update --unlock="$UNLOCK"
      # GitHub signals only a step's own process, hence `exec`. `run` lets a cancelled update outlive its step.
      - name: Bring up
        if: inputs.command == 'up'
        timeout-minutes: 100 # leaves time to end in order before the job and the sign-in do
        run: |
          exec python -m warren.deploy.pipeline run \
            pulumi up --stack "$STACK" --yes --non-interactive --color never --policy-pack policies \
            ${REFRESH:+"$REFRESH"}
      - name: Repair drift in the brokers
        if: inputs.command == 'up' && inputs.refresh != ''
        run: python -m warren.deploy.pipeline repair-brokers

      - name: Look for drift
        id: drift
        if: inputs.command == 'drift'
        run: |
          set -o pipefail
          echo "Drift of $STACK: what is there and not as written, or written and not there." \
            >> "$GITHUB_STEP_SUMMARY"
          # A cleaner may delete warren's finished Jobs. The next step compares what they have applied.
          # shellcheck disable=SC2016
          pulumi preview --stack "$STACK" --refresh --diff --expect-no-changes --non-interactive \
            --exclude '**warren:**$kubernetes:batch/v1:Job::**' \
            --color never 2>&1 | tee drift.txt || {
              printf '\n````text\n%s\n````\n' "$(head --bytes 50000 drift.txt)" >> "$GITHUB_STEP_SUMMARY"
              echo "::error::$STACK is not as its settings say; the job's summary shows where." \
                "To preview the repair, with what is merged and not deployed:" \
                "gh workflow run up.yaml --field refresh=true --field stack=$STACK"
              exit 1
            }
      - name: Compare the brokers with their declaration
        if: always() && steps.drift.outcome != 'skipped'
        run: python -m warren.deploy.pipeline check-brokers
      - name: Look for a stale lock
        # A preview takes no lock, and so meets none.
        if: always() && steps.drift.outcome != 'skipped'
        env:
          GH_TOKEN: ${{ github.token }}
        run: python -m warren.deploy.pipeline check-lock

      - name: Renew the certificates that are due
        if: inputs.command == 'renew'
        timeout-minutes: 50
        run: exec python -m warren.deploy.pipeline run python -m warren renew --stack "$STACK" --yes

      # An update would also deploy what is merged and not deployed, and needs the lock.
      - name: Choose how to fail over
        id: choice
        if: inputs.command == 'failover'
        env:
          GH_TOKEN: ${{ github.token }}
          UNLOCK: ${{ inputs.unlock }}
          UPDATE: ${{ inputs.update }}
          TO: ${{ inputs.to }}
          LOST: ${{ inputs.lost }}
        run: |
          python -m warren.deploy.pipeline choose-failover --to="$TO" --lost="$LOST" --unlock="$UNLOCK" \
            ${UPDATE:+--update}
      - name: Sign in to the survivors without the state
        if: steps.choice.outputs.state == 'lost'
        env:
          TO: ${{ inputs.to }}
          LOST: ${{ inputs.lost }}
          WITHOUT: ${{ inputs.without }}
        run: |
          read -ra others <<< "${WITHOUT//,/ }"
          python -m warren.deploy.pipeline sign-in-to-survivors --to="$TO" --lost="$LOST" \
            "${others[@]/#/--without=}"
          # An empty backend answers at once, so no later step waits for the lost one.
          echo "PULUMI_BACKEND_URL=file://$RUNNER_TEMP" >> "$GITHUB_ENV"
      - name: Fail over by the command
        id: command
        if: steps.choice.outputs.way == 'command'
        env:
          TO: ${{ inputs.to }}
          LOST: ${{ inputs.lost }}
          WITHOUT: ${{ inputs.without }}
        run: |
          read -ra others <<< "${WITHOUT//,/ }"
          [ ! -e "$RUNNER_TEMP/access" ] || mapfile -d '' access < "$RUNNER_TEMP/access"
          exec python -m warren failover --stack "$STACK" --to="$TO" --lost="$LOST" --yes "${access[@]}" \
            "${others[@]/#/--without=}"
      - name: Name the other way
        if: failure() && steps.command.outcome == 'failure' && steps.choice.outputs.state != 'lost'
        run: |
          echo "::error::The command failed; its step says why. To fail over by an update, which runs" \
            "the head of main, start this workflow again with the further argument --field update=true"
      - name: Write the new roles
        if: steps.choice.outputs.way == 'update'
        env:
          TO: ${{ inputs.to }}
          LOST: ${{ inputs.lost }}
          WITHOUT: ${{ inputs.without }}
        run: |
          read -ra others <<< "${WITHOUT//,/ }"
          python -m warren failover --stack "$STACK" --to="$TO" --lost="$LOST" --file-only \
            "${others[@]/#/--without=}"
      - name: Fail over
        if: steps.choice.outputs.way == 'update'
        timeout-minutes: 45
        # A preview would run the program twice, a refresh would ask the lost region, and a policy may refuse.
        run: |
          exec python -m warren.deploy.pipeline run \
            pulumi up --stack "$STACK" --yes --skip-preview --refresh=false --non-interactive --color never
      - name: Keep the stack file for the pull request
        # An update that fails may have changed the roles before.
        if: always() && steps.choice.outcome == 'success'
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: stack-file
          path: Pulumi.${{ inputs.stack }}.yaml
          overwrite: true
          if-no-files-found: error

      - name: Let an interrupted update end
        if: always() && steps.install.outcome == 'success'
        run: python -m warren.deploy.pipeline finish
      - name: Show the regions
        if: inputs.command == 'up' || inputs.command == 'failover'
        run: |
          [ ! -e "$RUNNER_TEMP/access" ] || mapfile -d '' access < "$RUNNER_TEMP/access"
          python -m warren status --stack "$STACK" --wait "${access[@]}"
