# Alert rules for Wattmesh nodes. List this file under rule_files in prometheus.yml.
# Scrape each community in a job of its own, whose name begins with "wattmesh".
groups:
  - name: wattmesh
    rules:
      - alert: WattmeshNodeDown
        expr: up{job=~"wattmesh.*"} == 0
        for: 5m
        annotations:
          summary: '{{ $labels.instance }} does not answer.'

      # A node that keeps coming back is never down for five minutes, and each restart resets its other alerts.
      - alert: WattmeshRestartLoop
        expr: changes(process_start_time_seconds{job=~"wattmesh.*"}[20m]) >= 3
        annotations:
          summary: '{{ $labels.instance }} restarted {{ $value }} times in 20 minutes. Run wattmesh doctor and wattmesh logs there.'

      # Lasts until the node restarts.
      - alert: WattmeshBugCaught
        expr: wattmesh_bugs_total > 0
        annotations:
          summary: '{{ $labels.instance }} caught a bug. Run wattmesh doctor there, and report it.'

      # Compares the nodes of one job, so it needs at least two.
      - alert: WattmeshNodeLagging
        expr: max by (job) (wattmesh_chain_height) - on (job) group_right () wattmesh_chain_height > 10
        for: 5m
        annotations:
          summary: '{{ $labels.instance }} is {{ $value }} blocks behind. It is catching up, cut off or on a fork.'

      # The wait also covers the time until a new chain's first final block.
      - alert: WattmeshFinalityStalled
        expr: changes(wattmesh_chain_final_height[10m]) == 0
        for: 30m
        annotations:
          summary: '{{ $labels.instance }} sees no new final blocks. Check that over two thirds of the miners run.'

      - alert: WattmeshDamagedRecords
        expr: wattmesh_chain_damaged_records > 0
        for: 5m
        annotations:
          summary: '{{ $labels.instance }} has corrupt records that await repair. Check its disk and its peers.'

      # Counts all peers, because a healthy light node has none in the gossip mesh of blocks.
      - alert: WattmeshNodeIsolated
        expr: wattmesh_peers == 0
        for: 5m
        annotations:
          summary: '{{ $labels.instance }} has no peers.'

      # One alert for each member, and one for each problem of most homes, however many regulators list them.
      # The last part covers nodes that lack those gauges, with one alert for their count.
      - alert: WattmeshMembersNeedAttention
        expr: |
          max by (job, member) (wattmesh_member_listed)
          or max by (job, code) (wattmesh_most_members_listed)
          or (
            max by (job) (wattmesh_attention_members) > 0
            unless on (job) wattmesh_most_members_listed
            unless max by (job) (wattmesh_attention_members)
              <= count by (job) (max by (job, member) (wattmesh_member_listed))
          )
        for: 5m
        annotations:
          summary: >-
            {{ if $labels.member }}{{ $labels.member }} needs attention.
            {{- else if $labels.code }}Most members need attention for {{ $labels.code }}.
            {{- else }}Members that need attention: {{ $value }}.{{ end }}
            Run wattmesh status on a regulator's node.

      # Leaves the warnings that list members to the alert above.
      - alert: WattmeshWarning
        expr: wattmesh_warning == 1 unless wattmesh_attention_members_by_warning > 0
        for: 5m
        annotations:
          summary: '{{ $labels.instance }} warns of {{ $labels.code }}. Run wattmesh doctor there.'

      # The node itself warns at 10 seconds.
      - alert: WattmeshClockDrift
        expr: abs(wattmesh_clock_offset_seconds) > 5
        for: 5m
        annotations:
          summary: 'The clock of {{ $labels.instance }} is {{ $value }} seconds off. Check its time service.'
