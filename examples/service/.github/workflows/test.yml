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
      # Other seeds than those of the tests: each is another run.
      - run: npx clew fuzz --seeds 1001..2000 --budget 5m
      # One file for each failure, which replays on another machine: clew replay run.clewpack --trust
      - run: npx clew pack store --refuse-secrets
        if: failure()
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: runs
          path: store
