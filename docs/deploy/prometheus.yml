# See docs/how-to/monitor.md.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
  external_labels:
    # Alerts link to the runbooks here. This is the address of ./run docs --serve.
    glasslog_docs: http://127.0.0.1:8000
rule_files: [alerts.yml]
scrape_configs:
  - job_name: glasslog
    static_configs:
      - targets: ["127.0.0.1:9404"]
