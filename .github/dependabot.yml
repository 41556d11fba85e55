version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    # The test applications stay on their versions of the frameworks, because those versions are what they test.
    exclude-paths:
      - testing/framework-apps/**
      - testing/spring-apps/**
    groups:
      minor:
        update-types: [minor, patch]
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/toolchain]
    schedule:
      interval: monthly
  - package-ecosystem: gomod
    directory: /testing/judge
    schedule:
      interval: monthly
  - package-ecosystem: pip
    directory: /packaging/site
    schedule:
      interval: monthly
