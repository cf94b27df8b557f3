# Made by `node scripts/compose.mjs` from the preset. Do not edit.
global:
  scrape_interval: 5s
rule_files:
  - prometheus-alerts.yml
scrape_configs:
  - job_name: wattmesh
    metrics_path: /metrics
    static_configs:
      - targets:
          - n01:8645
          - n02:8645
          - n03:8645
          - n04:8645
          - n05:8645
          - n06:8645
          - n07:8645
          - n08:8645
          - n09:8645
          - n10:8645
          - n11:8645
          - n12:8645
    relabel_configs:
      - source_labels:
          - __address__
        regex: (.+?)(?::8645)?
        target_label: node
        replacement: $1
