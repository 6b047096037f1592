# Tests each change, and deploys main. Set it up with node_modules/cdk8s-patterns/docs/how-to/pipelines.md.
name: starter
on:
  push:
    branches: [main]
  pull_request:
    types: [opened, synchronize, reopened, closed]
  # GitHub omits the event `closed` if the pull request has a conflict, so its preview is deleted at night.
  schedule:
    - cron: 17 3 * * *

# One run at a time for production, and one for each pull request. No run replaces another one that waits.
concurrency:
  group: starter-${{ github.event.number || github.event_name }}
  queue: max

permissions:
  contents: read

env:
  REPOSITORY: registry.example.com/starter
  # The CPU of your nodes. For Arm, write linux/arm64.
  PLATFORM: linux/amd64

defaults:
  run:
    shell: bash
    working-directory: .

jobs:
  # It has no credentials, so it also runs for a fork. Add the tests of your app.
  test:
    if: github.event_name != 'schedule' && github.event.action != 'closed'
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
        with: { fetch-depth: 2, persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26, package-manager-cache: false }
      - run: npm ci && npm test
      - name: Plan the change of production
        if: github.event_name == 'pull_request'
        run: |
          echo 'Each merge deploys a new image, with its migration. This is the plan of the rest:' >> "$GITHUB_STEP_SUMMARY"
          sh bin/production diff HEAD^ --format markdown | tee -a "$GITHUB_STEP_SUMMARY"

  deploy:
    needs: test
    if: >-
      github.event_name == 'push' ||
      (github.event.pull_request.head.repo.full_name == github.repository && github.actor != 'dependabot[bot]')
    runs-on: ubuntu-latest
    # Each environment has its own secret KUBECONFIG.
    environment: ${{ github.event_name == 'push' && 'production' || 'preview' }}
    permissions: { contents: read, pull-requests: read, packages: write }
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - name: Refuse to repeat the run of an older commit
        if: github.event_name == 'push' && github.run_attempt > 1
        env:
          GH_TOKEN: ${{ github.token }}
        run: test "$(gh api "repos/$GITHUB_REPOSITORY/git/ref/heads/$GITHUB_REF_NAME" --jq .object.sha)" = "$GITHUB_SHA"
      - name: Refuse the preview of an older commit, or of a closed pull request
        if: github.event_name == 'pull_request' && github.run_attempt > 1
        env:
          GH_TOKEN: ${{ github.token }}
          NUMBER: ${{ github.event.number }}
          COMMIT: ${{ github.event.pull_request.head.sha }}
        run: test "$(gh api "repos/$GITHUB_REPOSITORY/pulls/$NUMBER" --jq '.state + " " + .head.sha')" = "open $COMMIT"
      - uses: actions/setup-node@v7
        with: { node-version: 26, package-manager-cache: false }
      - uses: docker/setup-qemu-action@v4
      - uses: docker/setup-buildx-action@v4
      - uses: docker/login-action@v4
        with:
          registry: registry.example.com
          username: ${{ secrets.REGISTRY_USERNAME }}
          password: ${{ secrets.REGISTRY_PASSWORD }}
      - id: build
        uses: docker/build-push-action@v7
        with:
          context: .
          platforms: ${{ env.PLATFORM }}
          tags: ${{ env.REPOSITORY }}:build-${{ github.run_number }}
          push: true
      - run: npm ci
      - name: Log in to the cluster
        env:
          CONFIG: ${{ secrets.KUBECONFIG }}
          DIGEST: ${{ steps.build.outputs.digest }}
        run: |
          printf %s "${CONFIG:?set the secret KUBECONFIG of this environment}" > "$RUNNER_TEMP/kubeconfig"
          echo "KUBECONFIG=$RUNNER_TEMP/kubeconfig" >> "$GITHUB_ENV"
          echo "IMAGE=$REPOSITORY:build-$GITHUB_RUN_NUMBER@$DIGEST" >> "$GITHUB_ENV"
      - name: Deploy production
        if: github.event_name == 'push'
        run: exec sh bin/production deploy
      - name: Deploy the preview
        if: github.event_name == 'pull_request'
        env:
          NAMESPACE: starter-pr-${{ github.event.number }}
          SETTINGS: ${{ secrets.SETTINGS }}
        run: |
          printenv SETTINGS | sh bin/preview secrets set --from-env-file - --no-restart
          exec sh bin/preview deploy

  remove-previews:
    if: >-
      github.event_name == 'schedule' || (github.event.action == 'closed' &&
      github.event.pull_request.head.repo.full_name == github.repository && github.actor != 'dependabot[bot]')
    runs-on: ubuntu-latest
    environment: preview
    permissions: { pull-requests: read }
    steps:
      - name: Delete the previews of closed pull requests, with their data
        working-directory: ${{ runner.temp }}
        env:
          CONFIG: ${{ secrets.KUBECONFIG }}
          GH_TOKEN: ${{ github.token }}
        run: |
          printf %s "${CONFIG:?set the secret KUBECONFIG of this environment}" > kubeconfig
          export KUBECONFIG=kubeconfig
          numbers=$(kubectl get namespaces --output=name | sed -nE 's|^namespace/starter-pr-([0-9]+)$|\1|p')
          for number in $numbers; do
            state=$(gh api "repos/$GITHUB_REPOSITORY/pulls/$number" --jq .state) || code=1
            [ "$state" != closed ] || kubectl delete namespace "starter-pr-$number" --ignore-not-found || code=1
          done
          exit "${code:-0}"
