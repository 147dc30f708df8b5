name: Long tests
on:
  schedule:
    - cron: 17 2 * * 6
  workflow_dispatch:
permissions:
  contents: read
jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v5
      - id: list
        run: |
          echo "parts=$(grep -oP '^#   \K[a-z]\S*' .ci/long | jq -Rnc '[inputs]')" >>"$GITHUB_OUTPUT"
  part:
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    steps:
      - uses: actions/checkout@v5
        with: {fetch-depth: 0} # the upgrade test builds the last release
      - if: matrix.part == 's3-tests'
        uses: actions/checkout@v5
        with: {repository: ceph/s3-tests, path: target/ceph}
      - uses: ./.github/actions/setup
      - run: .github/in-debian .ci/long "$PART"
        env:
          PART: ${{ matrix.part }}
          S3_TESTS_DIR: /src/target/ceph
      - if: failure() || matrix.part == 'soak'
        uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.part }}
          path: infra/e2e/target/server-logs
          if-no-files-found: ignore
