# Scrapes the processes of separate-roles.yaml.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files:
  - alerts.yml
scrape_configs:
  - job_name: cyxcloud
    static_configs:
      - targets: [placement-1:9600, placement-2:9600, placement-3:9600]
        labels: {role: placement}
      - targets:
          - node-1:9600
          - node-2:9600
          - node-3:9600
          - node-4:9600
          - node-5:9600
          - node-6:9600
          - node-7:9600
          - node-8:9600
          - node-9:9600
          - node-10:9600
          - node-11:9600
          - node-12:9600
          - node-13:9600
          - node-14:9600
        labels: {role: node}
      - targets: [repair:9600]
        labels: {role: repair}
      - targets: [gateway-1:9600, gateway-2:9600]
        labels: {role: gateway}
      - targets: [console:9600]
        labels: {role: console}
      - targets: [projection:9600]
        labels: {role: projection}
    dns_sd_configs: # processes of the relay profile, while they are running
      - {names: [relay, node-15], type: A, port: 9600}
    relabel_configs:
      - {source_labels: [__meta_dns_name], regex: '(relay|node).*', target_label: role}
