# Scrapes the processes of separate-roles.yaml.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files:
  - alerts.yml
scrape_configs:
  - job_name: cyxcloud
    static_configs:
      - targets: [metadata-1:9600, metadata-2:9600, metadata-3:9600]
        labels: {role: metadata}
      - targets:
          - disk-1:9600
          - disk-2:9600
          - disk-3:9600
          - disk-4:9600
          - disk-5:9600
          - disk-6:9600
          - disk-7:9600
          - disk-8:9600
          - disk-9:9600
          - disk-10:9600
          - disk-11:9600
          - disk-12:9600
          - disk-13:9600
          - disk-14:9600
        labels: {role: disk}
      - targets: [repair:9600]
        labels: {role: repair}
      - targets: [gateway-1:9600, gateway-2:9600]
        labels: {role: gateway}
      - targets: [worker:9600]
        labels: {role: worker}
      - targets: [console:9600]
        labels: {role: console}
      - targets: [projection:9600]
        labels: {role: projection}
    dns_sd_configs: # processes of the relay profile, while they are running
      - {names: [relay, disk-15], type: A, port: 9600}
    relabel_configs:
      - {source_labels: [__meta_dns_name], regex: '(relay|disk).*', target_label: role}
