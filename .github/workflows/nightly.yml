name: Nightly

on:
  schedule:
    - cron: "23 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    # The tests use Debian's packages. They mount small file systems, create namespaces, and kill processes.
    # The tests of the packages mount overlays in /tmp, which must not be an overlay itself.
    container:
      image: debian:bookworm
      env:
        LANG: C.UTF-8
      options: --privileged --init --shm-size=4g --volume /tmp
    steps:
      - run: apt-get -qq update && apt-get -qq install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v4
        with:
          # The benchmark builds an earlier commit.
          fetch-depth: 0
      - uses: ./.github/actions/toolchain
      - uses: actions/setup-go@v5
        with:
          go-version: stable
          cache: false
      # The container's user does not own the checkout.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/nightly
      - if: always()
        run: sed 's/^/    /' target/nightly/summary.txt >>"$GITHUB_STEP_SUMMARY"
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: nightly-logs
          # A failed system test keeps its temporary directory.
          path: |
            target/nightly/*.log
            target/soak.svg
            /tmp/junit*/*.log
            /tmp/junit*/*.history
