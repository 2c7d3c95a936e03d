# The site that ./run docs builds. It must work with Material for MkDocs 8.2 (Debian 12) and 9 (Debian 13).
site_name: Glasslog
site_description: A Kafka-compatible log with a deterministic simulator
docs_dir: ..
site_dir: ../../build/docs
use_directory_urls: false  # Links then also work without a web server.
hooks: [hooks.py]
extra_css: [site/style.css]
extra:
  generator: false

theme:
  name: material
  font: false  # The theme would load its fonts from the network.
  icon:
    logo: material/text-box-multiple-outline
  features: [navigation.tabs, navigation.top, navigation.footer, content.code.copy, search.highlight]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: teal
      toggle: {icon: material/weather-night, name: Switch to dark mode}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: teal
      toggle: {icon: material/weather-sunny, name: Switch to light mode}

markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      # Headings get the same anchors as on GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}

# A pattern stands for the matching pages that are not listed by name, so a new page appears at the end
# of its section. hooks.py expands the patterns, and provides the files in repository/.
nav:
  - Home: index.md
  - Tutorials:
      - tutorials/first-cluster.md
      - tutorials/first-failing-seed.md
      - tutorials/first-guest.md
      - tutorials/first-property.md
      - tutorials/first-election-rule.md
      - tutorials/first-lesson.md
      - Em português:
          - tutorials/first-cluster.pt.md
          - tutorials/first-failing-seed.pt.md
          - tutorials/first-guest.pt.md
          - tutorials/first-property.pt.md
          - tutorials/first-election-rule.pt.md
          - tutorials/first-lesson.pt.md
  - How-to guides:
      - Run a cluster:
          - how-to/install.md
          - how-to/replace-the-image.md
          - how-to/run-a-cluster.md
          - how-to/deploy.md
          - how-to/secure.md
          - how-to/monitor.md
          - how-to/runbooks.md
          - how-to/resize.md
          - how-to/upgrade.md
          - how-to/back-up.md
          - how-to/manage-disks.md
          - how-to/use-tiered-storage.md
          - how-to/run-zookeeper.md
      - Use it:
          - how-to/produce-and-consume.md
          - how-to/use-the-ecosystem.md
          - how-to/test-your-application.md
      - Simulate and teach:
          - how-to/search-for-failures.md
          - how-to/run-a-campaign.md
          - how-to/compare-settings.md
          - how-to/extend-the-simulator.md
          - how-to/use-the-window.md
          - how-to/debug-a-run.md
          - how-to/give-a-talk.md
          - how-to/hold-a-class.md
          - how-to/publish-the-page.md
      - Em português:
          - how-to/*.pt.md
  - Examples:
      - examples/*/README.md
      - Em português:
          - examples/*/LEIAME.md
  - Reference:
      - Servers:
          - reference/commands.md
          - reference/kafka-tools.md
          - reference/settings.md
          - reference/metrics.md
          - reference/access-rights.md
          - reference/defaults.md
          - reference/compatibility.md
          - reference/stability.md
          - reference/limitations.md
      - Simulator:
          - reference/scenario-language.md
          - reference/scenario-clusters.md
          - reference/scenario-loads.md
          - reference/scenario-lessons.md
          - reference/scenario-admin.md
          - reference/scenario-workshop.md
          - reference/guests.md
          - reference/faults.md
          - reference/rare-paths.md
          - reference/conditions.md
          - reference/properties.md
          - reference/verdicts.md
          - reference/mistakes.md
          - reference/exhibits.md
      - Formats:
          - reference/wire-protocol.md
          - reference/file-formats.md
          - reference/trace-format.md
          - reference/events.md
          - reference/histories.md
      - reference/results.md
      - reference/glossary.md
      - reference/*.md
  - Explanation:
      - explanation/architecture.md
      - explanation/storage.md
      - explanation/compaction.md
      - explanation/replication.md
      - explanation/raft.md
      - explanation/controller.md
      - explanation/groups.md
      - explanation/share-groups.md
      - explanation/transactions.md
      - explanation/damage.md
      - explanation/tiered-storage.md
      - explanation/zookeeper.md
      - explanation/simulation.md
      - explanation/guests.md
      - explanation/promises.md
      - explanation/trust.md
      - explanation/*.md
  - Contributing:
      - repository/CONTRIBUTING.md
      - contributing/*.md
      - repository/CHANGELOG.md
      - repository/SECURITY.md
      - Decisions:
          - contributing/decisions/*.md
