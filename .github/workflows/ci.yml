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
      - uses: actions/checkout@v5
        with: { fetch-depth: 0, persist-credentials: false }
      - uses: actions/setup-node@v5
        with: { node-version: 26 }
      - uses: actions/setup-python@v6
        with: { python-version: '3.15' }
      - uses: actions/setup-go@v6
        with: { go-version: '1.27', cache: false }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 25 }
      - uses: mamba-org/setup-micromamba@v2
      - run: sudo apt-get update && sudo apt-get install -y pgbackrest
      - run: .ci/run --no-cluster --release
