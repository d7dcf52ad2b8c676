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
      - Your own project: own-project.md
      - Components: components.md
      - Clouds: clouds.md
      - Import: import.md
  - Set up:
      - Applications: applications.md
      - Frameworks: frameworks.md
      - Replication: replication.md
      - Converted queues: converted-queues.md
      - Synchronous queues: synchronous-queues.md
      - Automatic failover: automatic-failover.md
      - Links: links.md
      - Brokers: rabbitmq.md
      - Security: security.md
  - Operate:
      - Changes: changes.md
      - Pipeline: pipeline.md
      - Monitoring: monitoring.md
      - Maintenance: maintenance.md
      - Backup: backup.md
      - Upgrading: upgrading.md
      - Back to stock RabbitMQ: stock-rabbitmq.md
  - Repair:
      - Disaster recovery: disaster-recovery.md
      - Alerts: alerts.md
      - Troubleshooting: troubleshooting.md
  - Look up:
      - Configuration: configuration.md
      - Reference: reference.md
      - Fencing: fencing.md
      - Architecture: architecture.md
      - Benchmarks: benchmarks.md
      - Standby copies: replay.md
