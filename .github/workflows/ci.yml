name: CI

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

concurrency:
  group: ci-${{ github.head_ref || github.sha }}
  cancel-in-progress: true

jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    # The tests use Debian's packages. They mount small file systems, create namespaces, and kill processes.
    container:
      image: debian:bookworm
      env:
        LANG: C.UTF-8
      options: --privileged --init --shm-size=4g
    steps:
      - run: apt-get -qq update && apt-get -qq install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v4
      - uses: ./.github/actions/toolchain
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports
          path: "**/target/surefire-reports"
