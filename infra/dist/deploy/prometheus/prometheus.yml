# Scrapes a `./cyxcloud dev` cluster that uses ./data. Start Prometheus from the same directory:
#   prometheus --config.file=infra/dist/deploy/prometheus/prometheus.yml --storage.tsdb.path=data/prometheus
# For other clusters, list each process under static_configs as host:metrics.port, with a role label.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files:
  - alerts.yml
scrape_configs:
  - job_name: cyxcloud
    file_sd_configs:
      - files: [../../../data/metrics/*.json]
