# All end-to-end scenarios that kind can run, with the public images. Each shard's logs and record are an artifact.
name: Scenarios
on:
  schedule:
    - cron: 47 1 * * 6
  workflow_dispatch:
permissions:
  contents: read
jobs:
  shard:
    runs-on: ubuntu-24.04
    timeout-minutes: 330
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]
    env:
      KUBECONFIG: /tmp/kubeconfig
    steps:
      - uses: actions/checkout@v7
        with: { fetch-depth: 0, persist-credentials: false }
      - uses: ./.github/actions/kind
      - uses: mamba-org/setup-micromamba@v3
      - run: echo '{}' > test/e2e/record.json && .ci/suite --shard ${{ matrix.shard }}/${{ strategy.job-total }}
        timeout-minutes: 300
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: shard-${{ matrix.shard }}
          path: |
            dist/e2e/*.log
            test/e2e/record.json
