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

  platforms:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {os: windows-latest, shell: cmd, bin: "call bin\\"}
          - {os: macos-latest, shell: bash, bin: "bin/"}
          - {os: ubuntu-24.04-arm, shell: bash, bin: "bin/"}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    defaults:
      run:
        shell: ${{ matrix.shell }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: "17"
          cache: maven
      - name: Build from the launcher, and keep a write across a kill
        env:
          ETCDCTL_ENDPOINTS: http://127.0.0.1:23790
        run: >-
          ${{ matrix.bin }}pharos cluster start &&
          ${{ matrix.bin }}etcdctl put greeting hello &&
          ${{ matrix.bin }}pharos cluster kill m1 m2 m3 &&
          ${{ matrix.bin }}pharos cluster start &&
          ${{ matrix.bin }}etcdctl get greeting > greeting.txt &&
          git grep --no-index hello greeting.txt &&
          ${{ matrix.bin }}pharos cluster stop
      - run: mvn -B -ntp -Pdesktop verify
      - run: mvn -B -ntp -pl discovery-client test -Dtest=PortDetectionTest
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports-${{ matrix.os }}
          path: "**/target/surefire-reports"
