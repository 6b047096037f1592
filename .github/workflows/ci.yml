name: CI
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  check:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
        with: { fetch-depth: 0, persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - uses: actions/setup-python@v7
        with: { python-version: '3.15' }
      - uses: actions/setup-go@v7
        with: { go-version: '1.27', cache: false }
      - uses: actions/setup-java@v6
        with: { distribution: temurin, java-version: 25 }
      - uses: mamba-org/setup-micromamba@v3
      - run: sudo apt-get update && sudo apt-get install -y pgbackrest
      - run: .ci/run --no-cluster --release
