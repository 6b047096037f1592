# Tests each change, and deploys main. Set it up with node_modules/cdk8s-patterns/docs/how-to/pipelines.md.
name: starter
on:
  push:
    branches: [main]
  pull_request:
  # GitHub omits pull_request if there is a conflict. This event has all rights, so its job must check out no code.
  pull_request_target:
    types: [closed]

# One run at a time for production, and one for each pull request.
concurrency: starter-${{ github.event.number || 'production' }}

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
    if: github.event.action != 'closed'
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
        with: { fetch-depth: 2, persist-credentials: false }
      - uses: actions/setup-node@v5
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
    permissions: { contents: read, packages: write }
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-node@v5
        with: { node-version: 26, package-manager-cache: false }
      - uses: docker/setup-qemu-action@v3
      - uses: docker/setup-buildx-action@v3
      - uses: docker/login-action@v3
        with:
          registry: registry.example.com
          username: ${{ secrets.REGISTRY_USERNAME }}
          password: ${{ secrets.REGISTRY_PASSWORD }}
      - id: build
        uses: docker/build-push-action@v6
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
      - name: Refuse to repeat the run of an older commit
        if: github.event_name == 'push' && github.run_attempt > 1
        env:
          GH_TOKEN: ${{ github.token }}
        run: test "$(gh api "repos/$GITHUB_REPOSITORY/git/ref/heads/$GITHUB_REF_NAME" --jq .object.sha)" = "$GITHUB_SHA"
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

  remove-preview:
    if: github.event.action == 'closed' && github.event.pull_request.head.repo.full_name == github.repository
    runs-on: ubuntu-latest
    environment: preview
    steps:
      - name: Delete the preview with its data
        working-directory: ${{ runner.temp }}
        env:
          CONFIG: ${{ secrets.KUBECONFIG }}
          NAMESPACE: starter-pr-${{ github.event.number }}
        run: |
          printf %s "${CONFIG:?set the secret KUBECONFIG of this environment}" > kubeconfig
          kubectl --kubeconfig kubeconfig delete namespace "$NAMESPACE" --ignore-not-found
