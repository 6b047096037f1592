# The manual's first app and the smoke scenarios of each engine, on kind with the public images. A release waits for it.
name: Public images
on:
  push:
    branches: [main]
  schedule:
    - cron: 47 5 * * 1
  workflow_call:
  workflow_dispatch:
permissions:
  contents: read
jobs:
  smoke:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        target: [readme, postgresql-16, postgresql-17, postgresql-18, mysql-8.4, mysql-9.7, rabbitmq-4.2, rabbitmq-4.3, rabbitmq-4.4, valkey-9.1, valkey-9.2]
    env:
      KUBECONFIG: /tmp/kubeconfig
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: ./.github/actions/kind
      - run: .ci/smoke ${{ matrix.target }}
