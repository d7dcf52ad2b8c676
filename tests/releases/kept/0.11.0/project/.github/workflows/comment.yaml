# Puts the plans of a pull request into one comment, which later runs rewrite.
#
# It may write to pull requests, forks' too, so it never checks out, installs or runs what a pull
# request holds: the plans are text that somebody else wrote, and are handled as nothing but that. A
# fork's come from code that nobody has reviewed, so they are shown as quoted text, with that said.
name: comment

on:
  workflow_run: # zizmor: ignore[dangerous-triggers] no code of the pull request runs here, see above
    workflows: [preview]
    types: [completed]
  workflow_call: # by preview.yaml, for a branch of this repository, before it asks for an approval

permissions: {}

jobs:
  comment:
    name: comment
    if: github.event_name == 'pull_request' || github.event.workflow_run.event == 'pull_request'
    concurrency:
      group: comment-${{ github.event.workflow_run.head_repository.full_name || github.run_id }}-${{ github.event.workflow_run.head_branch }}
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      actions: read # the plans are artifacts of another run
      pull-requests: write # the comment
    env:
      GH_TOKEN: ${{ github.token }}
      STACKS: ${{ vars.STACKS }}
      REPO: ${{ github.repository }}
      HEAD: ${{ github.event.workflow_run.head_sha || github.event.pull_request.head.sha }}
      OWNER: ${{ github.event.workflow_run.head_repository.owner.login || github.repository_owner }}
      BRANCH: ${{ github.event.workflow_run.head_branch || github.head_ref }}
      RUN_URL: ${{ github.server_url }}/${{ github.repository }}/actions/runs/${{ github.event.workflow_run.id || github.run_id }}
      RESULT: ${{ github.event.workflow_run.conclusion || 'its preview needs an approval' }}
      FORK: ${{ github.event_name == 'workflow_run' && github.event.workflow_run.head_repository.full_name != github.repository }}
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          github-token: ${{ github.token }}
          run-id: ${{ github.event.workflow_run.id || github.run_id }}
          pattern: plan-*
          merge-multiple: true
          path: ${{ runner.temp }}/plans
      - name: Write the comment
        run: |
          set -euo pipefail
          # The number is asked of GitHub, not read from the artifact, which the author may forge.
          number=$(gh api --method GET "repos/$REPO/pulls" --raw-field state=open \
            --raw-field head="$OWNER:$BRANCH" | jq --arg head "$HEAD" \
            'map(select(.head.sha == $head)) | first | .number // empty')
          if [ -z "$number" ]; then
            echo "No open pull request has $HEAD as its newest commit: nothing to comment."
            exit 0
          fi
          body="$RUNNER_TEMP/body.md"
          marker='<!-- warren: plans -->'
          {
            printf '%s\n' "$marker"
            printf 'Plans of %s ([run](%s): %s).\n\n' "$HEAD" "$RUN_URL" "$RESULT"
            # Files by known names only. A fork has no preview by the clouds: what is called so there
            # is made up.
            read -r -a stacks <<< "$(printf '%s' "${STACKS:-dev prod}" | tr -s '[]",\r\n' ' ')"
            names=("${stacks[@]/#/plan-}")
            if [ "$FORK" = true ]; then
              printf '> [!WARNING]\n> Unverified: the code of the fork itself made these plans, and could '
              printf 'have written anything here. Read the change, not this.\n\n'
            else
              names+=("${stacks[@]/#/preview-}")
            fi
            limit=20000
            [ -z "${STACKS:-}" ] || limit=$((60000 / ${#names[@]})) # a comment has 65,536 characters
            for name in "${names[@]}"; do
              file="$RUNNER_TEMP/plans/$name.md"
              [ -f "$file" ] && [ ! -L "$file" ] || continue
              # '@' loses its power to call people.
              text=$(head --bytes "$limit" "$file" | iconv --from-code utf-8 --to-code utf-8 -c | sed 's/@/@\xe2\x80\x8b/g')
              if [ "$FORK" = true ]; then
                # A fence that no line of the text can end: longer than any run of tildes in it.
                fence=$(printf '%s\n~~~' "$text" | grep --only-matching '~*' | sort | tail --lines 1)~
                printf '%s text\n%s\n%s' "$fence" "$text" "$fence"
              else
                printf '%s' "$text"
              fi
              printf '\n\n'
              [ "$(stat --format %s "$file")" -le "$limit" ] || printf '… cut; the run has the whole.\n\n'
            done
          } > "$body"
          comment=$(gh api --paginate "repos/$REPO/issues/$number/comments" | jq --slurp --arg marker "$marker" \
            'add // [] | map(select(.user.login == "github-actions[bot]" and (.body | startswith($marker)))) | first | .id // empty')
          if [ -n "$comment" ]; then
            gh api --method PATCH "repos/$REPO/issues/comments/$comment" --field body=@"$body" > /dev/null
          else
            gh api --method POST "repos/$REPO/issues/$number/comments" --field body=@"$body" > /dev/null
          fi
