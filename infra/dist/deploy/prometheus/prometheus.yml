# Scrapes a `cyxcloud server` or `cyxcloud dev` on this machine:
#   prometheus --config.file=infra/dist/deploy/prometheus/prometheus.yml --storage.tsdb.path=data/prometheus
# For other clusters, list each process under static_configs as host:metrics.port, with a role label.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files:
  - alerts.yml
scrape_configs:
  - job_name: cyxcloud
    static_configs:
      - targets: ["127.0.0.1:9600"]
        labels: {role: server}
