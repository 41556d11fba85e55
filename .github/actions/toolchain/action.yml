name: Install the toolchain
description: Installs JDK 17, JDK 25, Maven and micromamba in a Debian container. The scripts in .ci install the rest.
runs:
  using: composite
  steps:
    - name: Install Maven and JDK 17
      shell: bash
      run: |
        apt-get -qq update
        apt-get -qq install -y --no-install-recommends openjdk-17-jdk-headless maven bzip2 curl zstd
    - id: jdk25
      uses: actions/setup-java@v4
      with:
        distribution: temurin
        java-version: "25"
    - name: Build with JDK 17
      shell: bash
      env:
        JDK25_HOME: ${{ steps.jdk25.outputs.path }}
      run: |
        echo "JDK25_HOME=$JDK25_HOME" >>"$GITHUB_ENV"
        echo "JAVA_HOME=/usr/lib/jvm/java-17-openjdk-amd64" >>"$GITHUB_ENV"
        echo /usr/lib/jvm/java-17-openjdk-amd64/bin >>"$GITHUB_PATH"
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
    # The JVM takes the home directory from the user database, not from the variable HOME, which the runner changes.
    - uses: actions/cache@v4
      with:
        path: /root/.m2/repository
        key: maven-${{ github.job }}-${{ hashFiles('**/pom.xml') }}
        restore-keys: maven-
