name: release
# A tag such as v0.2.0 on a commit that all tests pass on.
on:
  push:
    tags: ['v*']
permissions:
  contents: read
jobs:
  ci:
    uses: ./.github/workflows/ci.yml
  release-jobs:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      jobs: ${{ steps.list.outputs.jobs }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        run: echo "jobs=$(.ci/run release --list | jq --raw-input --null-input --compact-output '[inputs | split(" ")[0]]')" >> "$GITHUB_OUTPUT"
  # A job that fails can be repeated alone.
  release-suite:
    name: ${{ matrix.job }}
    needs: release-jobs
    strategy:
      fail-fast: false
      matrix:
        job: ${{ fromJson(needs.release-jobs.outputs.jobs) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/release-suite
        with:
          job: ${{ matrix.job }}
          seed: ${{ github.run_number }}
  release:
    needs: [ci, release-suite]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
      # npm knows the repository by it, and needs no token.
      id-token: write
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          registry-url: https://registry.npmjs.org
          package-manager-cache: false
      - run: npm ci
      # npm compares it with the repository that publishes.
      - run: npm pkg set "repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
      - name: Build the package, and take its notes from the changelog
        run: npm run release -- "$GITHUB_REF_NAME"
      - name: Audit the bundled libraries
        run: node .ci/audit.mjs
      - name: Attach it to the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" release/*.tgz --verify-tag --title "$GITHUB_REF_NAME" --notes-file release/notes.md
      - name: Publish it to npm
        if: vars.PUBLISH_TO_NPM == 'true'
        run: npm publish "./release/clew-${GITHUB_REF_NAME#v}.tgz" --access public
