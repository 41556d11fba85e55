name: Release

# Stages a signed release as a draft. A maintainer publishes it; see docs/internals/releasing.md.
on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  stage:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    environment: release
    # The tests mount file systems and overlays, create namespaces, and kill processes.
    container:
      image: debian:bookworm
      env:
        LANG: C.UTF-8
      options: --privileged --init --shm-size=4g --volume /tmp
    steps:
      - run: apt-get -qq update && apt-get -qq install -y --no-install-recommends git ca-certificates gnupg
      - uses: actions/checkout@v4
      - uses: ./.github/actions/toolchain
      # The container's user does not own the checkout.
      - run: git config --global --add safe.directory '*'
      - name: Check that the tag names the version
        run: grep -qF "<version>${GITHUB_REF_NAME#v}</version>" packaging/bom/pom.xml
      # The tests run before the key is present.
      - run: .ci/run
      - name: Import the signing key
        env:
          SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
        run: printenv SIGNING_KEY | gpg --batch --import
      - run: packaging/release --tested target/staging
      - uses: actions/upload-artifact@v4
        with:
          name: staging
          path: target/staging

  draft:
    needs: stage
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: staging
      - env:
          GH_TOKEN: ${{ github.token }}
          IS_CANDIDATE: ${{ contains(github.ref_name, '-') }}
          GH_REPO: ${{ github.repository }}
        run: gh release create "$GITHUB_REF_NAME" --draft --prerelease="$IS_CANDIDATE" --title "Pharos ${GITHUB_REF_NAME#v}" packages/*
