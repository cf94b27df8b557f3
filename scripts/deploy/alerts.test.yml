# For `promtool test rules`. Each test has faulty and healthy nodes, and lists every alert that may fire.
rule_files:
  - ../../docs/examples/prometheus-alerts.yml

tests:
  - interval: 1m
    input_series:
      - series: up{job="wattmesh", instance="down"}
        values: '1 0+0x10'
      - series: up{job="wattmesh", instance="healthy"}
        values: '1x10'
      - series: up{job="wattmesh", instance="restarting"}
        values: '1x7 0+0x2'
      - series: up{job="printer", instance="other-program"}
        values: '0+0x10'
    alert_rule_test:
      - alertname: WattmeshNodeDown
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: wattmesh, instance: down }
            exp_annotations:
              summary: down does not answer.

  # The looping node answers only one scrape in five, which is enough to keep WattmeshNodeDown from firing.
  - interval: 1m
    input_series:
      - series: process_start_time_seconds{job="wattmesh", instance="looping"}
        values: '_x4 240 stale _x3 540 stale _x3 840 stale _x3 1140 stale'
      - series: up{job="wattmesh", instance="looping"}
        values: '0 0 0 0 1 0 0 0 0 1 0 0 0 0 1 0 0 0 0 1 0'
      - series: process_start_time_seconds{job="wattmesh", instance="restarted-twice"}
        values: '1x5 360x5 720x40'
      - series: process_start_time_seconds{job="printer", instance="other-program"}
        values: '0+60x50'
    alert_rule_test:
      - alertname: WattmeshNodeDown
        eval_time: 18m
        exp_alerts: []
      - alertname: WattmeshRestartLoop
        eval_time: 20m
        exp_alerts:
          - exp_labels: { job: wattmesh, instance: looping }
            exp_annotations:
              summary: looping restarted 3 times in 20 minutes. Run wattmesh doctor and wattmesh logs there.
      - alertname: WattmeshRestartLoop
        eval_time: 40m
        exp_alerts: []

  - interval: 1m
    input_series:
      - series: wattmesh_bugs_total{job="wattmesh", instance="buggy"}
        values: '0x9 1'
      - series: wattmesh_bugs_total{job="wattmesh", instance="healthy"}
        values: '0x10'
      - series: wattmesh_bugs_total{job="wattmesh", instance="restarted"}
        values: '2x7 0x2'
    alert_rule_test:
      - alertname: WattmeshBugCaught
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: wattmesh, instance: buggy }
            exp_annotations:
              summary: buggy caught a bug. Run wattmesh doctor there, and report it.

  - interval: 1m
    input_series:
      - series: wattmesh_chain_height{job="wattmesh", instance="best"}
        values: '474+2x10'
      - series: wattmesh_chain_height{job="wattmesh", instance="ten-behind"}
        values: '464+2x10'
      - series: wattmesh_chain_height{job="wattmesh", instance="lagging"}
        values: '463+2x10'
      - series: wattmesh_chain_height{job="wattmesh-other", instance="younger-chain"}
        values: '20+2x10'
    alert_rule_test:
      - alertname: WattmeshNodeLagging
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: wattmesh, instance: lagging }
            exp_annotations:
              summary: lagging is 11 blocks behind. It is catching up, cut off or on a fork.

  - interval: 1m
    input_series:
      - series: wattmesh_chain_final_height{job="wattmesh", instance="stalled"}
        values: '1+2x4 9x40'
      - series: wattmesh_chain_final_height{job="wattmesh", instance="healthy"}
        values: '1+2x45'
      - series: wattmesh_chain_final_height{job="wattmesh", instance="just-founded"}
        values: '_x25 0+0x20'
    alert_rule_test:
      - alertname: WattmeshFinalityStalled
        eval_time: 45m
        exp_alerts:
          - exp_labels: { job: wattmesh, instance: stalled }
            exp_annotations:
              summary: stalled sees no new final blocks. Check that over two thirds of the miners run.

  - interval: 1m
    input_series:
      - series: wattmesh_chain_damaged_records{job="wattmesh", instance="damaged"}
        values: '0 1x10'
      - series: wattmesh_chain_damaged_records{job="wattmesh", instance="healthy"}
        values: '0+0x10'
      - series: wattmesh_chain_damaged_records{job="wattmesh", instance="repaired"}
        values: '3x7 0+0x2'
    alert_rule_test:
      - alertname: WattmeshDamagedRecords
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: wattmesh, instance: damaged }
            exp_annotations:
              summary: damaged has corrupt records that await repair. Check its disk and its peers.

  - interval: 1m
    input_series:
      - series: wattmesh_peers{job="wattmesh", instance="isolated"}
        values: '6 0+0x10'
      - series: wattmesh_peers{job="wattmesh", instance="healthy"}
        values: '1x10'
      - series: wattmesh_peers{job="wattmesh", instance="starting"}
        values: '_x9 0 0'
    alert_rule_test:
      - alertname: WattmeshNodeIsolated
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: wattmesh, instance: isolated }
            exp_annotations:
              summary: isolated has no peers.

  - interval: 1m
    input_series:
      - series: wattmesh_warning{job="wattmesh", instance="alone", code="NO_PEERS"}
        values: '0 1x10'
      - series: wattmesh_warning{job="wattmesh", instance="healthy", code="NO_PEERS"}
        values: '0+0x10'
    alert_rule_test:
      - alertname: WattmeshWarning
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: wattmesh, instance: alone, code: NO_PEERS }
            exp_annotations:
              summary: alone warns of NO_PEERS. Run wattmesh doctor there.

  # A second member goes missing while the first is listed, and then the first returns. Two regulators list both,
  # and the first for two causes. Another community has a member with the same id.
  - interval: 1m
    input_series:
      - series: wattmesh_member_listed{job="wattmesh", instance="first", member="p-0002", code="MEMBERS_UNMETERED"}
        values: '1x20 stale'
      - series: wattmesh_member_listed{job="wattmesh", instance="first", member="p-0002", code="MINERS_SILENT"}
        values: '1x20 stale'
      - series: wattmesh_member_listed{job="wattmesh", instance="first", member="p-0003", code="MEMBERS_UNMETERED"}
        values: '_x10 1x20'
      - series: wattmesh_attention_members{job="wattmesh", instance="first"}
        values: '1x9 2x10 1x9'
      - series: wattmesh_member_listed{job="wattmesh", instance="second", member="p-0002", code="MINERS_SILENT"}
        values: '1x20 stale'
      - series: wattmesh_member_listed{job="wattmesh", instance="second", member="p-0003", code="MEMBERS_UNMETERED"}
        values: '_x10 1x20'
      - series: wattmesh_attention_members{job="wattmesh", instance="second"}
        values: '1x9 2x10 1x9'
      - series: wattmesh_member_listed{job="wattmesh-other", instance="third", member="p-0002", code="CREDIT_LOW"}
        values: '_x20 1x10'
      - series: wattmesh_attention_members{job="wattmesh-other", instance="third"}
        values: '0x19 1x10'
    alert_rule_test:
      - alertname: WattmeshMembersNeedAttention
        eval_time: 9m
        exp_alerts:
          - &first-member
            exp_labels: { job: wattmesh, member: p-0002 }
            exp_annotations:
              summary: p-0002 needs attention. Run wattmesh status on a regulator's node.
      - alertname: WattmeshMembersNeedAttention
        eval_time: 16m
        exp_alerts:
          - *first-member
          - &second-member
            exp_labels: { job: wattmesh, member: p-0003 }
            exp_annotations:
              summary: p-0003 needs attention. Run wattmesh status on a regulator's node.
      - alertname: WattmeshMembersNeedAttention
        eval_time: 26m
        exp_alerts:
          - *second-member
          - exp_labels: { job: wattmesh-other, member: p-0002 }
            exp_annotations:
              summary: p-0002 needs attention. Run wattmesh status on a regulator's node.

  # Most homes are missing, beside one debtor. In another job, one of two regulators lacks the gauge by member.
  - interval: 1m
    input_series:
      - series: wattmesh_member_listed{job="wattmesh", instance="first", member="p-0002", code="CREDIT_LOW"}
        values: '1x10'
      - series: wattmesh_attention_members{job="wattmesh", instance="first"}
        values: '8x10'
      - series: wattmesh_most_members_listed{job="wattmesh", instance="first", code="MEMBERS_UNMETERED"}
        values: '1x10'
      - series: wattmesh_most_members_listed{job="wattmesh", instance="second", code="MEMBERS_UNMETERED"}
        values: '1x10'
      - series: wattmesh_member_listed{job="wattmesh-mixed", instance="new", member="p-0003", code="MINERS_SILENT"}
        values: '1x10'
      - series: wattmesh_attention_members{job="wattmesh-mixed", instance="new"}
        values: '1x10'
      - series: wattmesh_attention_members{job="wattmesh-mixed", instance="old"}
        values: '1x10'
      - series: wattmesh_attention_members{job="wattmesh-old", instance="alone"}
        values: '2x10'
    alert_rule_test:
      - alertname: WattmeshMembersNeedAttention
        eval_time: 10m
        exp_alerts:
          - *first-member
          - exp_labels: { job: wattmesh, code: MEMBERS_UNMETERED }
            exp_annotations:
              summary: Most members need attention for MEMBERS_UNMETERED. Run wattmesh status on a regulator's node.
          - exp_labels: { job: wattmesh-mixed, member: p-0003 }
            exp_annotations:
              summary: p-0003 needs attention. Run wattmesh status on a regulator's node.
          - exp_labels: { job: wattmesh-old }
            exp_annotations:
              summary: "Members that need attention: 2. Run wattmesh status on a regulator's node."

  # Two regulators without the gauge by member list one debtor. The second also has a debt of its own, which is not in its list.
  - interval: 1m
    input_series:
      - series: wattmesh_attention_members{job="wattmesh", instance="first"}
        values: '1x10 0x5'
      - series: wattmesh_attention_members{job="wattmesh", instance="second"}
        values: '1x10 0x5'
      - series: wattmesh_warning{job="wattmesh", instance="first", code="CREDIT_LOW"}
        values: '1x10 0x5'
      - series: wattmesh_attention_members_by_warning{job="wattmesh", instance="first", code="CREDIT_LOW"}
        values: '1x10 0x5'
      - series: wattmesh_warning{job="wattmesh", instance="second", code="CREDIT_EXHAUSTED"}
        values: '1x15'
      - series: wattmesh_attention_members_by_warning{job="wattmesh", instance="second", code="CREDIT_EXHAUSTED"}
        values: '0x15'
    alert_rule_test:
      - alertname: WattmeshMembersNeedAttention
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: wattmesh }
            exp_annotations:
              summary: "Members that need attention: 1. Run wattmesh status on a regulator's node."
      - alertname: WattmeshWarning
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: wattmesh, instance: second, code: CREDIT_EXHAUSTED }
            exp_annotations:
              summary: second warns of CREDIT_EXHAUSTED. Run wattmesh doctor there.
      - alertname: WattmeshMembersNeedAttention
        eval_time: 12m
        exp_alerts: []

  - interval: 1m
    input_series:
      - series: wattmesh_clock_offset_seconds{job="wattmesh", instance="fast"}
        values: '6x10'
      - series: wattmesh_clock_offset_seconds{job="wattmesh", instance="slow"}
        values: '-6x10'
      - series: wattmesh_clock_offset_seconds{job="wattmesh", instance="healthy"}
        values: '5x10'
      - series: wattmesh_clock_offset_seconds{job="wattmesh", instance="unmeasured"}
        values: 'NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN'
    alert_rule_test:
      - alertname: WattmeshClockDrift
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: wattmesh, instance: fast }
            exp_annotations:
              summary: The clock of fast is 6 seconds off. Check its time service.
          - exp_labels: { job: wattmesh, instance: slow }
            exp_annotations:
              summary: The clock of slow is 6 seconds off. Check its time service.
