site_name: Pharos
site_description: A service registry and lock service for Java applications that implements etcd's API.
docs_dir: ../../docs
site_dir: ../../target/site
hooks:
  - hooks.py

theme:
  name: material
  font: false
  features:
    - content.code.copy
    - navigation.footer
    - navigation.tabs
    - navigation.top
    - search.highlight
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: indigo
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: indigo

markdown_extensions:
  # Nested lists and anchors work as they do on GitHub, which shows the same files.
  - mdx_truly_sane_lists
  - toc:
      permalink: true
      toc_depth: 3
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
  - tables
  - pymdownx.highlight
  - pymdownx.superfences:
      custom_fences:
        - name: mermaid
          class: mermaid
          format: !!python/name:pymdownx.superfences.fence_code_format

validation:
  omitted_files: warn
  absolute_links: info
  unrecognized_links: warn
  anchors: warn

not_in_nav: /internals/adr/0*.md

nav:
  - Get started:
      - Overview: README.md
      - Quick start: start/quick-start.md
      - Tutorial: start/tutorial.md
      - Onboard a team: start/onboard.md
      - Concepts: start/concepts.md
      - Comparison: start/comparison.md
  - Use:
      - use/application.md
      - Service discovery:
          - use/discovery.md
          - use/discovery-calls.md
          - use/discovery-health.md
      - Spring Boot:
          - use/spring.md
          - use/spring-migration.md
      - use/frameworks.md
      - Coordination:
          - use/recipes-locks.md
          - use/recipes-coordination.md
          - use/recipes-messages.md
          - use/migrate-locks.md
      - use/configuration.md
      - Keys, watches and leases:
          - use/client.md
          - use/client-watch.md
          - use/client-lease.md
          - use/client-connections.md
      - Without Java:
          - use/other-languages.md
          - use/haproxy.md
          - use/agent.md
          - use/agent-etcd.md
          - use/consul.md
          - use/eureka.md
      - use/local-cluster.md
  - Operate:
      - operate/production.md
      - operate/install.md
      - operate/kubernetes.md
      - operate/security.md
      - operate/applications.md
      - operate/operations.md
      - operate/monitoring.md
      - operate/troubleshooting.md
      - operate/console.md
      - operate/discovery-operations.md
      - operate/quotas.md
      - operate/backup.md
      - operate/recovery.md
      - operate/sites.md
      - operate/migrate-etcd.md
  - Reference:
      - reference/guarantees.md
      - reference/performance.md
      - reference/java-api.md
      - reference/versions.md
      - Javadoc: reference/javadoc.md
      - reference/spring-properties.md
      - reference/client.md
      - reference/key-layouts.md
      - reference/agent.md
      - reference/consul-api.md
      - reference/eureka-api.md
      - reference/haproxy-template.md
      - reference/commands.md
      - reference/configuration.md
      - reference/permissions.md
      - reference/connection-flags.md
      - reference/threat-model.md
      - reference/audit-log.md
      - reference/member-resources.md
      - reference/monitoring.md
      - reference/metrics.md
      - reference/etcdctl.md
      - reference/compatibility.md
      - reference/v2.md
      - reference/console-api.md
  - Internals:
      - internals/first-hour.md
      - internals/source-tree.md
      - internals/architecture.md
      - internals/raft.md
      - internals/console-code.md
      - internals/testing.md
      - internals/failpoints.md
      - internals/style.md
      - internals/dependencies.md
      - internals/releasing.md
      - Decisions: internals/adr/README.md
