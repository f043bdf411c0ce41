name: test
on:
  push:
  pull_request:
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - run: npm run check
      - run: npm test
      # In containers: the machines of GitHub have a Docker engine.
      - run: npx clew test ./system.ts --cluster docker --time-limit 30
      # One file for each failure, which replays on another machine: clew replay run.clewpack --trust
      - run: npx clew pack store --refuse-secrets
        if: failure()
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: runs
          path: store
