# One stack, one command, signed in to the clouds by OIDC: no lasting key is kept anywhere.
#
# A GitHub environment holds, as variables (they are names, not secrets):
#   PULUMI_BACKEND_URL           where the state is, such as s3://state-of-warren?region=us-west-2
#   AWS_ROLE, AWS_REGION         role that trusts this repository's environment, and where to sign in
#   AZURE_CLIENT, AZURE_TENANT, AZURE_SUBSCRIPTION
#   GCP_PROVIDER, GCP_ACCOUNT    workload identity provider, and the service account that it may be
# Keep the state, AWS_REGION and the runner out of the primary's region, or they are lost with it.
# What a stack does not use is left empty. docs/clouds.md lists the permissions that each needs. The repository
# itself holds the variable RUNNER, the label of a runner whose addresses the clusters let in. A stack
# such as prod has three:
#   prod           brings up; main alone, required reviewers
#   prod-read      previews what was merged, and looks for drift; main alone
#   prod-preview   previews pull requests; required reviewers, since a branch's code runs in it
# The last two get roles that only read. Who may preview may decrypt the state, the CA's key included:
# that is what its reviewers are for.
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
        description: preview, up or drift
        type: string
        required: true

permissions: {}

jobs:
  pulumi:
    name: ${{ inputs.command }} ${{ inputs.stack }}
    runs-on: ${{ vars.RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 120
    environment: ${{ inputs.environment }}
    permissions:
      contents: read
      id-token: write # to sign in to the clouds by OIDC
    env:
      STACK: ${{ inputs.stack }}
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
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: "3.12"
      - name: Install the Pulumi CLI
        uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
        with:
          pulumi-version: 3.272.0
      - name: Install what the program needs
        run: make venv
      - name: Refuse a runner that no cluster lets in
        env:
          RUNNER_LABEL: ${{ vars.RUNNER }}
        run: .venv/bin/python -m scripts.reachable "$STACK" "$RUNNER_LABEL"

      - name: Sign in to AWS
        if: vars.AWS_ROLE != ''
        uses: aws-actions/configure-aws-credentials@e6de054238d6b7531b4efff3b6587d9aade6a06c # v6.2.3
        with:
          role-to-assume: ${{ vars.AWS_ROLE }}
          aws-region: ${{ vars.AWS_REGION }}
          role-session-name: warren-${{ github.run_id }}
          role-duration-seconds: 7200 # an IAM role allows 3600 unless told (docs/clouds.md#aws)

      - name: Sign in to Azure
        if: vars.AZURE_CLIENT != ''
        run: |
          az aks install-cli --client-version 1.35.4 --install-location "$RUNNER_TEMP/kubectl" \
            --kubelogin-version 0.2.22 --kubelogin-install-location "$HOME/.local/bin/kubelogin"
          echo "$HOME/.local/bin" >> "$GITHUB_PATH"
          token=$(curl --fail --silent --show-error --retry 3 \
            --header "Authorization: bearer $ACTIONS_ID_TOKEN_REQUEST_TOKEN" \
            "$ACTIONS_ID_TOKEN_REQUEST_URL&audience=api://AzureADTokenExchange" | jq --raw-output .value)
          echo "::add-mask::$token"
          az login --service-principal --username "$ARM_CLIENT_ID" --tenant "$ARM_TENANT_ID" \
            --federated-token "$token" --allow-no-subscriptions --output none
          # GitHub's token is good for minutes only: the one for AKS (its server's well-known
          # application) is taken now, and kept by az until the cluster is there to be asked.
          az account get-access-token --output none --resource 6dae42f8-4368-4678-94ff-3960e28e3630

      - name: Sign in to Google Cloud
        if: vars.GCP_PROVIDER != ''
        uses: google-github-actions/auth@7c6bc770dae815cd3e89ee6cdf493a5fab2cc093 # v3.0.0
        with:
          workload_identity_provider: ${{ vars.GCP_PROVIDER }}
          service_account: ${{ vars.GCP_ACCOUNT }}
      - name: Install the GKE sign-in plugin
        if: vars.GCP_PROVIDER != ''
        uses: google-github-actions/setup-gcloud@aa5489c8933f4cc7a4f7d45035b3b1440c9c10db # v3.0.1
        with:
          install_components: gke-gcloud-auth-plugin

      - name: Preview
        if: inputs.command == 'preview'
        run: |
          set -o pipefail
          mkdir plans
          pulumi preview --stack "$STACK" --diff --non-interactive --color never \
            --policy-pack policies 2>&1 | tee preview.txt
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

      - name: Bring up
        if: inputs.command == 'up'
        run: |
          pulumi up --stack "$STACK" --yes --non-interactive --color never --policy-pack policies
          .venv/bin/warren status --stack "$STACK" --wait

      - name: Look for drift
        if: inputs.command == 'drift'
        run: |
          set -o pipefail
          echo "Drift of $STACK: what is there and not as written, or written and not there." \
            >> "$GITHUB_STEP_SUMMARY"
          pulumi preview --stack "$STACK" --refresh --diff --expect-no-changes --non-interactive \
            --color never 2>&1 | tee drift.txt || {
              printf '\n````text\n%s\n````\n' "$(head --bytes 50000 drift.txt)" >> "$GITHUB_STEP_SUMMARY"
              echo "::error::$STACK is not as its settings say; the job's summary shows where"
              exit 1
            }
