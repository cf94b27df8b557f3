# Made by `node scripts/compose.mjs` from the preset. Do not edit.
name: wattmesh-demo
services:
  broker:
    image: eclipse-mosquitto:2
    user: 1883:1883
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    configs:
      - source: mosquitto
        target: /mosquitto/config/mosquitto.conf
    volumes:
      - broker:/mosquitto/data
    healthcheck:
      test:
        - CMD
        - mosquitto_sub
        - -t
        - $$SYS/broker/uptime
        - -C
        - "1"
        - -W
        - "3"
      interval: 5s
      timeout: 5s
      retries: 12
  n01:
    image: ${WATTMESH_IMAGE:-wattmesh}
    environment:
      WATTMESH_GENESIS_TIME: ${WATTMESH_GENESIS_TIME:?write the start of the chain into .env, as docs/guides/clusters.md says}
      WATTMESH_GENESIS_PROTOCOL: ${WATTMESH_GENESIS_PROTOCOL:-}
      WATTMESH_DATA_DIR: /data/node
    entrypoint:
      - env
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    init: true
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    volumes:
      - n01:/data
    build:
      context: ../../..
    hostname: n01
    command:
      - sh
      - -c
      - wattmesh testnet folder --genesis-time "$$WATTMESH_GENESIS_TIME" --hosts 'n{nn}' --p2p-port 4001 --rpc-port 8645 --rpc-host 0.0.0.0 --insecure-rpc --broker mqtt://broker:1883 --meters-url http://meters:8646 $${WATTMESH_GENESIS_PROTOCOL:+--protocol=$$WATTMESH_GENESIS_PROTOCOL} --process 0 --out /data/node && exec wattmesh start --data-dirs /data/node*
    depends_on:
      broker:
        condition: service_healthy
    stop_grace_period: 30s
    ports:
      - 127.0.0.1:8645:8645
  n02:
    image: ${WATTMESH_IMAGE:-wattmesh}
    environment:
      WATTMESH_GENESIS_TIME: ${WATTMESH_GENESIS_TIME:?write the start of the chain into .env, as docs/guides/clusters.md says}
      WATTMESH_GENESIS_PROTOCOL: ${WATTMESH_GENESIS_PROTOCOL:-}
      WATTMESH_DATA_DIR: /data/node
    entrypoint:
      - env
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    init: true
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    volumes:
      - n02:/data
    hostname: n02
    command:
      - sh
      - -c
      - wattmesh testnet folder --genesis-time "$$WATTMESH_GENESIS_TIME" --hosts 'n{nn}' --p2p-port 4001 --rpc-port 8645 --rpc-host 0.0.0.0 --insecure-rpc --broker mqtt://broker:1883 --meters-url http://meters:8646 $${WATTMESH_GENESIS_PROTOCOL:+--protocol=$$WATTMESH_GENESIS_PROTOCOL} --process 1 --out /data/node && exec wattmesh start --data-dirs /data/node*
    depends_on:
      broker:
        condition: service_healthy
    stop_grace_period: 30s
  n03:
    image: ${WATTMESH_IMAGE:-wattmesh}
    environment:
      WATTMESH_GENESIS_TIME: ${WATTMESH_GENESIS_TIME:?write the start of the chain into .env, as docs/guides/clusters.md says}
      WATTMESH_GENESIS_PROTOCOL: ${WATTMESH_GENESIS_PROTOCOL:-}
      WATTMESH_DATA_DIR: /data/node
    entrypoint:
      - env
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    init: true
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    volumes:
      - n03:/data
    hostname: n03
    command:
      - sh
      - -c
      - wattmesh testnet folder --genesis-time "$$WATTMESH_GENESIS_TIME" --hosts 'n{nn}' --p2p-port 4001 --rpc-port 8645 --rpc-host 0.0.0.0 --insecure-rpc --broker mqtt://broker:1883 --meters-url http://meters:8646 $${WATTMESH_GENESIS_PROTOCOL:+--protocol=$$WATTMESH_GENESIS_PROTOCOL} --process 2 --out /data/node && exec wattmesh start --data-dirs /data/node*
    depends_on:
      broker:
        condition: service_healthy
    stop_grace_period: 30s
  n04:
    image: ${WATTMESH_IMAGE:-wattmesh}
    environment:
      WATTMESH_GENESIS_TIME: ${WATTMESH_GENESIS_TIME:?write the start of the chain into .env, as docs/guides/clusters.md says}
      WATTMESH_GENESIS_PROTOCOL: ${WATTMESH_GENESIS_PROTOCOL:-}
      WATTMESH_DATA_DIR: /data/node
    entrypoint:
      - env
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    init: true
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    volumes:
      - n04:/data
    hostname: n04
    command:
      - sh
      - -c
      - wattmesh testnet folder --genesis-time "$$WATTMESH_GENESIS_TIME" --hosts 'n{nn}' --p2p-port 4001 --rpc-port 8645 --rpc-host 0.0.0.0 --insecure-rpc --broker mqtt://broker:1883 --meters-url http://meters:8646 $${WATTMESH_GENESIS_PROTOCOL:+--protocol=$$WATTMESH_GENESIS_PROTOCOL} --process 3 --out /data/node && exec wattmesh start --data-dirs /data/node*
    depends_on:
      broker:
        condition: service_healthy
    stop_grace_period: 30s
  n05:
    image: ${WATTMESH_IMAGE:-wattmesh}
    environment:
      WATTMESH_GENESIS_TIME: ${WATTMESH_GENESIS_TIME:?write the start of the chain into .env, as docs/guides/clusters.md says}
      WATTMESH_GENESIS_PROTOCOL: ${WATTMESH_GENESIS_PROTOCOL:-}
      WATTMESH_DATA_DIR: /data/node
    entrypoint:
      - env
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    init: true
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    volumes:
      - n05:/data
    hostname: n05
    command:
      - sh
      - -c
      - wattmesh testnet folder --genesis-time "$$WATTMESH_GENESIS_TIME" --hosts 'n{nn}' --p2p-port 4001 --rpc-port 8645 --rpc-host 0.0.0.0 --insecure-rpc --broker mqtt://broker:1883 --meters-url http://meters:8646 $${WATTMESH_GENESIS_PROTOCOL:+--protocol=$$WATTMESH_GENESIS_PROTOCOL} --process 4 --out /data/node && exec wattmesh start --data-dirs /data/node*
    depends_on:
      broker:
        condition: service_healthy
    stop_grace_period: 30s
  n06:
    image: ${WATTMESH_IMAGE:-wattmesh}
    environment:
      WATTMESH_GENESIS_TIME: ${WATTMESH_GENESIS_TIME:?write the start of the chain into .env, as docs/guides/clusters.md says}
      WATTMESH_GENESIS_PROTOCOL: ${WATTMESH_GENESIS_PROTOCOL:-}
      WATTMESH_DATA_DIR: /data/node
    entrypoint:
      - env
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    init: true
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    volumes:
      - n06:/data
    hostname: n06
    command:
      - sh
      - -c
      - wattmesh testnet folder --genesis-time "$$WATTMESH_GENESIS_TIME" --hosts 'n{nn}' --p2p-port 4001 --rpc-port 8645 --rpc-host 0.0.0.0 --insecure-rpc --broker mqtt://broker:1883 --meters-url http://meters:8646 $${WATTMESH_GENESIS_PROTOCOL:+--protocol=$$WATTMESH_GENESIS_PROTOCOL} --process 5 --out /data/node && exec wattmesh start --data-dirs /data/node*
    depends_on:
      broker:
        condition: service_healthy
    stop_grace_period: 30s
  n07:
    image: ${WATTMESH_IMAGE:-wattmesh}
    environment:
      WATTMESH_GENESIS_TIME: ${WATTMESH_GENESIS_TIME:?write the start of the chain into .env, as docs/guides/clusters.md says}
      WATTMESH_GENESIS_PROTOCOL: ${WATTMESH_GENESIS_PROTOCOL:-}
      WATTMESH_DATA_DIR: /data/node
    entrypoint:
      - env
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    init: true
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    volumes:
      - n07:/data
    hostname: n07
    command:
      - sh
      - -c
      - wattmesh testnet folder --genesis-time "$$WATTMESH_GENESIS_TIME" --hosts 'n{nn}' --p2p-port 4001 --rpc-port 8645 --rpc-host 0.0.0.0 --insecure-rpc --broker mqtt://broker:1883 --meters-url http://meters:8646 $${WATTMESH_GENESIS_PROTOCOL:+--protocol=$$WATTMESH_GENESIS_PROTOCOL} --process 6 --out /data/node && exec wattmesh start --data-dirs /data/node*
    depends_on:
      broker:
        condition: service_healthy
    stop_grace_period: 30s
  n08:
    image: ${WATTMESH_IMAGE:-wattmesh}
    environment:
      WATTMESH_GENESIS_TIME: ${WATTMESH_GENESIS_TIME:?write the start of the chain into .env, as docs/guides/clusters.md says}
      WATTMESH_GENESIS_PROTOCOL: ${WATTMESH_GENESIS_PROTOCOL:-}
      WATTMESH_DATA_DIR: /data/node
    entrypoint:
      - env
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    init: true
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    volumes:
      - n08:/data
    hostname: n08
    command:
      - sh
      - -c
      - wattmesh testnet folder --genesis-time "$$WATTMESH_GENESIS_TIME" --hosts 'n{nn}' --p2p-port 4001 --rpc-port 8645 --rpc-host 0.0.0.0 --insecure-rpc --broker mqtt://broker:1883 --meters-url http://meters:8646 $${WATTMESH_GENESIS_PROTOCOL:+--protocol=$$WATTMESH_GENESIS_PROTOCOL} --process 7 --out /data/node && exec wattmesh start --data-dirs /data/node*
    depends_on:
      broker:
        condition: service_healthy
    stop_grace_period: 30s
  n09:
    image: ${WATTMESH_IMAGE:-wattmesh}
    environment:
      WATTMESH_GENESIS_TIME: ${WATTMESH_GENESIS_TIME:?write the start of the chain into .env, as docs/guides/clusters.md says}
      WATTMESH_GENESIS_PROTOCOL: ${WATTMESH_GENESIS_PROTOCOL:-}
      WATTMESH_DATA_DIR: /data/node
    entrypoint:
      - env
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    init: true
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    volumes:
      - n09:/data
    hostname: n09
    command:
      - sh
      - -c
      - wattmesh testnet folder --genesis-time "$$WATTMESH_GENESIS_TIME" --hosts 'n{nn}' --p2p-port 4001 --rpc-port 8645 --rpc-host 0.0.0.0 --insecure-rpc --broker mqtt://broker:1883 --meters-url http://meters:8646 $${WATTMESH_GENESIS_PROTOCOL:+--protocol=$$WATTMESH_GENESIS_PROTOCOL} --process 8 --out /data/node && exec wattmesh start --data-dirs /data/node*
    depends_on:
      broker:
        condition: service_healthy
    stop_grace_period: 30s
  n10:
    image: ${WATTMESH_IMAGE:-wattmesh}
    environment:
      WATTMESH_GENESIS_TIME: ${WATTMESH_GENESIS_TIME:?write the start of the chain into .env, as docs/guides/clusters.md says}
      WATTMESH_GENESIS_PROTOCOL: ${WATTMESH_GENESIS_PROTOCOL:-}
      WATTMESH_DATA_DIR: /data/node
    entrypoint:
      - env
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    init: true
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    volumes:
      - n10:/data
    hostname: n10
    command:
      - sh
      - -c
      - wattmesh testnet folder --genesis-time "$$WATTMESH_GENESIS_TIME" --hosts 'n{nn}' --p2p-port 4001 --rpc-port 8645 --rpc-host 0.0.0.0 --insecure-rpc --broker mqtt://broker:1883 --meters-url http://meters:8646 $${WATTMESH_GENESIS_PROTOCOL:+--protocol=$$WATTMESH_GENESIS_PROTOCOL} --process 9 --out /data/node && exec wattmesh start --data-dirs /data/node*
    depends_on:
      broker:
        condition: service_healthy
    stop_grace_period: 30s
  n11:
    image: ${WATTMESH_IMAGE:-wattmesh}
    environment:
      WATTMESH_GENESIS_TIME: ${WATTMESH_GENESIS_TIME:?write the start of the chain into .env, as docs/guides/clusters.md says}
      WATTMESH_GENESIS_PROTOCOL: ${WATTMESH_GENESIS_PROTOCOL:-}
      WATTMESH_DATA_DIR: /data/node
    entrypoint:
      - env
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    init: true
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    volumes:
      - n11:/data
    hostname: n11
    command:
      - sh
      - -c
      - wattmesh testnet folder --genesis-time "$$WATTMESH_GENESIS_TIME" --hosts 'n{nn}' --p2p-port 4001 --rpc-port 8645 --rpc-host 0.0.0.0 --insecure-rpc --broker mqtt://broker:1883 --meters-url http://meters:8646 $${WATTMESH_GENESIS_PROTOCOL:+--protocol=$$WATTMESH_GENESIS_PROTOCOL} --process 10 --out /data/node && exec wattmesh start --data-dirs /data/node*
    depends_on:
      broker:
        condition: service_healthy
    stop_grace_period: 30s
  n12:
    image: ${WATTMESH_IMAGE:-wattmesh}
    environment:
      WATTMESH_GENESIS_TIME: ${WATTMESH_GENESIS_TIME:?write the start of the chain into .env, as docs/guides/clusters.md says}
      WATTMESH_GENESIS_PROTOCOL: ${WATTMESH_GENESIS_PROTOCOL:-}
      WATTMESH_DATA_DIR: /data/node
    entrypoint:
      - env
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    init: true
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    volumes:
      - n12:/data
    hostname: n12
    command:
      - sh
      - -c
      - wattmesh testnet folder --genesis-time "$$WATTMESH_GENESIS_TIME" --hosts 'n{nn}' --p2p-port 4001 --rpc-port 8645 --rpc-host 0.0.0.0 --insecure-rpc --broker mqtt://broker:1883 --meters-url http://meters:8646 $${WATTMESH_GENESIS_PROTOCOL:+--protocol=$$WATTMESH_GENESIS_PROTOCOL} --process 11 --out /data/node && exec wattmesh start --data-dirs /data/node*
    depends_on:
      broker:
        condition: service_healthy
    stop_grace_period: 30s
  meters:
    image: ${WATTMESH_IMAGE:-wattmesh}
    environment:
      WATTMESH_GENESIS_TIME: ${WATTMESH_GENESIS_TIME:?write the start of the chain into .env, as docs/guides/clusters.md says}
      WATTMESH_GENESIS_PROTOCOL: ${WATTMESH_GENESIS_PROTOCOL:-}
    entrypoint:
      - env
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    init: true
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    volumes:
      - meters:/data
    command:
      - sh
      - -c
      - wattmesh testnet folder --genesis-time "$$WATTMESH_GENESIS_TIME" --hosts 'n{nn}' --p2p-port 4001 --rpc-port 8645 --rpc-host 0.0.0.0 --insecure-rpc --broker mqtt://broker:1883 --meters-url http://meters:8646 $${WATTMESH_GENESIS_PROTOCOL:+--protocol=$$WATTMESH_GENESIS_PROTOCOL} --all --out /data/net && exec wattmesh meters simulate --testnet /data/net --state /data/meters --confirm stored --interval 1s --listen 0.0.0.0:8646
    depends_on:
      broker:
        condition: service_healthy
    healthcheck:
      disable: true
  prometheus:
    image: prom/prometheus:v3.5.0
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    configs:
      - source: prometheus
        target: /etc/prometheus/prometheus.yml
      - source: prometheus-alerts
        target: /etc/prometheus/prometheus-alerts.yml
    volumes:
      - prometheus:/prometheus
    ports:
      - 127.0.0.1:9090:9090
  grafana:
    image: grafana/grafana:12.1.0
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/wattmesh.json
    configs:
      - source: grafana-source
        target: /etc/grafana/provisioning/datasources/prometheus.yaml
      - source: grafana-provider
        target: /etc/grafana/provisioning/dashboards/wattmesh.yaml
      - source: grafana-dashboard
        target: /etc/grafana/dashboards/wattmesh.json
    depends_on:
      - prometheus
    volumes:
      - grafana:/var/lib/grafana
    ports:
      - 127.0.0.1:3000:3000
configs:
  mosquitto:
    file: ./mosquitto.conf
  prometheus:
    file: ./prometheus.yml
  prometheus-alerts:
    file: ./prometheus-alerts.yml
  grafana-source:
    file: ./grafana-source.yml
  grafana-provider:
    file: ./grafana-provider.yml
  grafana-dashboard:
    file: ./grafana-dashboard.json
volumes:
  n01: {}
  n02: {}
  n03: {}
  n04: {}
  n05: {}
  n06: {}
  n07: {}
  n08: {}
  n09: {}
  n10: {}
  n11: {}
  n12: {}
  meters: {}
  broker: {}
  prometheus: {}
  grafana: {}
