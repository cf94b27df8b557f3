# Made by `node scripts/compose.mjs` from the preset. Do not edit.
apiVersion: 1
providers:
  - name: wattmesh
    type: file
    options:
      path: /etc/grafana/dashboards
