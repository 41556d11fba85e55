name: Vulnerabilities

# New advisories appear for unchanged code, so the scan also runs every day.
on:
  pull_request:
    paths: ["**/pom.xml"]
  schedule:
    - cron: "41 4 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  scan:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: "17"
          cache: maven
      - uses: mamba-org/setup-micromamba@v2
        with:
          environment-name: scan
          create-args: osv-scanner
      - name: List the libraries that users receive
        run: >
          mvn -B -ntp -Pquick package org.cyclonedx:cyclonedx-maven-plugin:makeAggregateBom
          -pl server,cli,agent,haproxy-template,integrations/spring,integrations/shedlock,packaging/spring-boot3
          -DincludeProvidedScope=false -DoutputFormat=json -DoutputDirectory=target
      - run: micromamba run -n scan osv-scanner scan source --lockfile target/bom.json
