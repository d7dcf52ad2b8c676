# `make docs` builds docs/ as a site with search, in build/site.
site_name: warren
site_description: RabbitMQ across clouds and regions
site_dir: build/site
strict: true

theme:
  name: material
  font: false
  features: [content.code.copy, navigation.footer, navigation.sections, search.highlight, search.suggest]
  palette:
    - { media: "(prefers-color-scheme: light)", scheme: default }
    - { media: "(prefers-color-scheme: dark)", scheme: slate }

plugins: [search]
hooks: [scripts/mkdocs_hooks.py]

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

markdown_extensions:
  - sane_lists
  - tables
  - toc: { permalink: true }
  - pymdownx.superfences:
      custom_fences:
        - name: mermaid
          class: mermaid
          format: !!python/name:pymdownx.superfences.fence_code_format

nav:
  - Overview: README.md
  - Start:
      - Tutorial: tutorial.md
      - Comparison: comparison.md
      - Your own clusters: own-clusters.md
      - Clouds: clouds.md
      - AWS: aws.md
      - Azure: azure.md
      - Google Cloud: gcp.md
      - Your own network: own-network.md
      - Import: import.md
      - Migration: migration.md
      - Your own project: own-project.md
  - Guides:
      - Daily tasks: daily-tasks.md
      - Disaster recovery: disaster-recovery.md
      - Automatic failover: automatic-failover.md
      - Replication of queues: replication.md
      - DNS: dns.md
      - Frameworks: frameworks.md
      - Backup and restore: backup.md
      - Troubleshooting: troubleshooting.md
      - Health checks: health.md
      - Load tests: load.md
      - Leftovers: leftovers.md
      - Maintenance: maintenance.md
      - Leaked secrets: leaked-secrets.md
      - Upgrading: upgrading.md
      - RabbitMQ's own settings: rabbitmq.md
      - External clusters: external.md
      - Pods: pods.md
      - Your own certificate: certificates.md
      - Autoscaling: autoscaling.md
      - Dashboards: dashboards.md
      - Service mesh: mesh.md
      - Component provider: component-provider.md
  - Reference:
      - Glossary: glossary.md
      - Configuration: configuration.md
      - Alerts: alerts.md
      - Links: links.md
      - Guards: guards.md
      - Checks: checks.md
      - Benchmarks: benchmarks.md
  - How it works:
      - Architecture: architecture.md
      - Engines: engines.md
      - Fencing: fencing.md
      - Standby copies: replay.md
      - Agent: agent.md
      - Security: security.md
