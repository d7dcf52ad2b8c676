# Creates the workflows' environments in this repository, each for the branch main alone: sh environments.sh [STACK]
# Run it before the roles trust them. An environment that GitHub creates by itself is open to every branch.
set -eu

stack=${1:-prod}
for environment in "$stack" "$stack-renew" "$stack-read" "$stack-preview"; do
  path="repos/{owner}/{repo}/environments/$environment"
  gh api --silent --method PUT "$path" \
    -F 'deployment_branch_policy[protected_branches]=false' \
    -F 'deployment_branch_policy[custom_branch_policies]=true'
  gh api --silent "$path/deployment-branch-policies" -f name=main -f type=branch
done
