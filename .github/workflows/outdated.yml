name: Outdated versions
on:
  schedule:
    - cron: 17 6 * * 1
permissions:
  contents: read
jobs:
  check:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: npm ci && npm run test:outdated
