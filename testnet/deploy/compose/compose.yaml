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
      WATTMESH_GENESIS_TIME: ${WATTMESH_GENESIS_TIME:?write the start of the chain into .env, as docs/guides/deployment.md says}
      WATTMESH_GENESIS_PROTOCOL: ${WATTMESH_GENESIS_PROTOCOL:-}
    entrypoint: []
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    init: true
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    build:
      context: ../../..
    hostname: n01
    command:
      - sh
      - -c
      - wattmesh testnet folder --preset demo --seed 42 --genesis-time "$$WATTMESH_GENESIS_TIME" --hosts 'n{nn}' --p2p-port 4001 --rpc-port 8645 --rpc-host 0.0.0.0 --insecure-rpc --broker mqtt://broker:1883 $${WATTMESH_GENESIS_PROTOCOL:+--protocol=$$WATTMESH_GENESIS_PROTOCOL} --node n01 --out /data/node && exec wattmesh start --data-dir /data/node
    depends_on:
      broker:
        condition: service_healthy
    stop_grace_period: 30s
    volumes:
      - n01:/data
    ports:
      - 127.0.0.1:8645:8645
  n02:
    image: ${WATTMESH_IMAGE:-wattmesh}
    environment:
      WATTMESH_GENESIS_TIME: ${WATTMESH_GENESIS_TIME:?write the start of the chain into .env, as docs/guides/deployment.md says}
      WATTMESH_GENESIS_PROTOCOL: ${WATTMESH_GENESIS_PROTOCOL:-}
    entrypoint: []
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    init: true
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    hostname: n02
    command:
      - sh
      - -c
      - wattmesh testnet folder --preset demo --seed 42 --genesis-time "$$WATTMESH_GENESIS_TIME" --hosts 'n{nn}' --p2p-port 4001 --rpc-port 8645 --rpc-host 0.0.0.0 --insecure-rpc --broker mqtt://broker:1883 $${WATTMESH_GENESIS_PROTOCOL:+--protocol=$$WATTMESH_GENESIS_PROTOCOL} --node n02 --out /data/node && exec wattmesh start --data-dir /data/node
    depends_on:
      broker:
        condition: service_healthy
    stop_grace_period: 30s
    volumes:
      - n02:/data
  n03:
    image: ${WATTMESH_IMAGE:-wattmesh}
    environment:
      WATTMESH_GENESIS_TIME: ${WATTMESH_GENESIS_TIME:?write the start of the chain into .env, as docs/guides/deployment.md says}
      WATTMESH_GENESIS_PROTOCOL: ${WATTMESH_GENESIS_PROTOCOL:-}
    entrypoint: []
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    init: true
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    hostname: n03
    command:
      - sh
      - -c
      - wattmesh testnet folder --preset demo --seed 42 --genesis-time "$$WATTMESH_GENESIS_TIME" --hosts 'n{nn}' --p2p-port 4001 --rpc-port 8645 --rpc-host 0.0.0.0 --insecure-rpc --broker mqtt://broker:1883 $${WATTMESH_GENESIS_PROTOCOL:+--protocol=$$WATTMESH_GENESIS_PROTOCOL} --node n03 --out /data/node && exec wattmesh start --data-dir /data/node
    depends_on:
      broker:
        condition: service_healthy
    stop_grace_period: 30s
    volumes:
      - n03:/data
  n04:
    image: ${WATTMESH_IMAGE:-wattmesh}
    environment:
      WATTMESH_GENESIS_TIME: ${WATTMESH_GENESIS_TIME:?write the start of the chain into .env, as docs/guides/deployment.md says}
      WATTMESH_GENESIS_PROTOCOL: ${WATTMESH_GENESIS_PROTOCOL:-}
    entrypoint: []
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    init: true
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    hostname: n04
    command:
      - sh
      - -c
      - wattmesh testnet folder --preset demo --seed 42 --genesis-time "$$WATTMESH_GENESIS_TIME" --hosts 'n{nn}' --p2p-port 4001 --rpc-port 8645 --rpc-host 0.0.0.0 --insecure-rpc --broker mqtt://broker:1883 $${WATTMESH_GENESIS_PROTOCOL:+--protocol=$$WATTMESH_GENESIS_PROTOCOL} --node n04 --out /data/node && exec wattmesh start --data-dir /data/node
    depends_on:
      broker:
        condition: service_healthy
    stop_grace_period: 30s
    volumes:
      - n04:/data
  n05:
    image: ${WATTMESH_IMAGE:-wattmesh}
    environment:
      WATTMESH_GENESIS_TIME: ${WATTMESH_GENESIS_TIME:?write the start of the chain into .env, as docs/guides/deployment.md says}
      WATTMESH_GENESIS_PROTOCOL: ${WATTMESH_GENESIS_PROTOCOL:-}
    entrypoint: []
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    init: true
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    hostname: n05
    command:
      - sh
      - -c
      - wattmesh testnet folder --preset demo --seed 42 --genesis-time "$$WATTMESH_GENESIS_TIME" --hosts 'n{nn}' --p2p-port 4001 --rpc-port 8645 --rpc-host 0.0.0.0 --insecure-rpc --broker mqtt://broker:1883 $${WATTMESH_GENESIS_PROTOCOL:+--protocol=$$WATTMESH_GENESIS_PROTOCOL} --node n05 --out /data/node && exec wattmesh start --data-dir /data/node
    depends_on:
      broker:
        condition: service_healthy
    stop_grace_period: 30s
    volumes:
      - n05:/data
  n06:
    image: ${WATTMESH_IMAGE:-wattmesh}
    environment:
      WATTMESH_GENESIS_TIME: ${WATTMESH_GENESIS_TIME:?write the start of the chain into .env, as docs/guides/deployment.md says}
      WATTMESH_GENESIS_PROTOCOL: ${WATTMESH_GENESIS_PROTOCOL:-}
    entrypoint: []
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    init: true
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    hostname: n06
    command:
      - sh
      - -c
      - wattmesh testnet folder --preset demo --seed 42 --genesis-time "$$WATTMESH_GENESIS_TIME" --hosts 'n{nn}' --p2p-port 4001 --rpc-port 8645 --rpc-host 0.0.0.0 --insecure-rpc --broker mqtt://broker:1883 $${WATTMESH_GENESIS_PROTOCOL:+--protocol=$$WATTMESH_GENESIS_PROTOCOL} --node n06 --out /data/node && exec wattmesh start --data-dir /data/node
    depends_on:
      broker:
        condition: service_healthy
    stop_grace_period: 30s
    volumes:
      - n06:/data
  n07:
    image: ${WATTMESH_IMAGE:-wattmesh}
    environment:
      WATTMESH_GENESIS_TIME: ${WATTMESH_GENESIS_TIME:?write the start of the chain into .env, as docs/guides/deployment.md says}
      WATTMESH_GENESIS_PROTOCOL: ${WATTMESH_GENESIS_PROTOCOL:-}
    entrypoint: []
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    init: true
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    hostname: n07
    command:
      - sh
      - -c
      - wattmesh testnet folder --preset demo --seed 42 --genesis-time "$$WATTMESH_GENESIS_TIME" --hosts 'n{nn}' --p2p-port 4001 --rpc-port 8645 --rpc-host 0.0.0.0 --insecure-rpc --broker mqtt://broker:1883 $${WATTMESH_GENESIS_PROTOCOL:+--protocol=$$WATTMESH_GENESIS_PROTOCOL} --node n07 --out /data/node && exec wattmesh start --data-dir /data/node
    depends_on:
      broker:
        condition: service_healthy
    stop_grace_period: 30s
    volumes:
      - n07:/data
  n08:
    image: ${WATTMESH_IMAGE:-wattmesh}
    environment:
      WATTMESH_GENESIS_TIME: ${WATTMESH_GENESIS_TIME:?write the start of the chain into .env, as docs/guides/deployment.md says}
      WATTMESH_GENESIS_PROTOCOL: ${WATTMESH_GENESIS_PROTOCOL:-}
    entrypoint: []
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    init: true
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    hostname: n08
    command:
      - sh
      - -c
      - wattmesh testnet folder --preset demo --seed 42 --genesis-time "$$WATTMESH_GENESIS_TIME" --hosts 'n{nn}' --p2p-port 4001 --rpc-port 8645 --rpc-host 0.0.0.0 --insecure-rpc --broker mqtt://broker:1883 $${WATTMESH_GENESIS_PROTOCOL:+--protocol=$$WATTMESH_GENESIS_PROTOCOL} --node n08 --out /data/node && exec wattmesh start --data-dir /data/node
    depends_on:
      broker:
        condition: service_healthy
    stop_grace_period: 30s
    volumes:
      - n08:/data
  n09:
    image: ${WATTMESH_IMAGE:-wattmesh}
    environment:
      WATTMESH_GENESIS_TIME: ${WATTMESH_GENESIS_TIME:?write the start of the chain into .env, as docs/guides/deployment.md says}
      WATTMESH_GENESIS_PROTOCOL: ${WATTMESH_GENESIS_PROTOCOL:-}
    entrypoint: []
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    init: true
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    hostname: n09
    command:
      - sh
      - -c
      - wattmesh testnet folder --preset demo --seed 42 --genesis-time "$$WATTMESH_GENESIS_TIME" --hosts 'n{nn}' --p2p-port 4001 --rpc-port 8645 --rpc-host 0.0.0.0 --insecure-rpc --broker mqtt://broker:1883 $${WATTMESH_GENESIS_PROTOCOL:+--protocol=$$WATTMESH_GENESIS_PROTOCOL} --node n09 --out /data/node && exec wattmesh start --data-dir /data/node
    depends_on:
      broker:
        condition: service_healthy
    stop_grace_period: 30s
    volumes:
      - n09:/data
  n10:
    image: ${WATTMESH_IMAGE:-wattmesh}
    environment:
      WATTMESH_GENESIS_TIME: ${WATTMESH_GENESIS_TIME:?write the start of the chain into .env, as docs/guides/deployment.md says}
      WATTMESH_GENESIS_PROTOCOL: ${WATTMESH_GENESIS_PROTOCOL:-}
    entrypoint: []
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    init: true
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    hostname: n10
    command:
      - sh
      - -c
      - wattmesh testnet folder --preset demo --seed 42 --genesis-time "$$WATTMESH_GENESIS_TIME" --hosts 'n{nn}' --p2p-port 4001 --rpc-port 8645 --rpc-host 0.0.0.0 --insecure-rpc --broker mqtt://broker:1883 $${WATTMESH_GENESIS_PROTOCOL:+--protocol=$$WATTMESH_GENESIS_PROTOCOL} --node n10 --out /data/node && exec wattmesh start --data-dir /data/node
    depends_on:
      broker:
        condition: service_healthy
    stop_grace_period: 30s
    volumes:
      - n10:/data
  n11:
    image: ${WATTMESH_IMAGE:-wattmesh}
    environment:
      WATTMESH_GENESIS_TIME: ${WATTMESH_GENESIS_TIME:?write the start of the chain into .env, as docs/guides/deployment.md says}
      WATTMESH_GENESIS_PROTOCOL: ${WATTMESH_GENESIS_PROTOCOL:-}
    entrypoint: []
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    init: true
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    hostname: n11
    command:
      - sh
      - -c
      - wattmesh testnet folder --preset demo --seed 42 --genesis-time "$$WATTMESH_GENESIS_TIME" --hosts 'n{nn}' --p2p-port 4001 --rpc-port 8645 --rpc-host 0.0.0.0 --insecure-rpc --broker mqtt://broker:1883 $${WATTMESH_GENESIS_PROTOCOL:+--protocol=$$WATTMESH_GENESIS_PROTOCOL} --node n11 --out /data/node && exec wattmesh start --data-dir /data/node
    depends_on:
      broker:
        condition: service_healthy
    stop_grace_period: 30s
    volumes:
      - n11:/data
  n12:
    image: ${WATTMESH_IMAGE:-wattmesh}
    environment:
      WATTMESH_GENESIS_TIME: ${WATTMESH_GENESIS_TIME:?write the start of the chain into .env, as docs/guides/deployment.md says}
      WATTMESH_GENESIS_PROTOCOL: ${WATTMESH_GENESIS_PROTOCOL:-}
    entrypoint: []
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    init: true
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    hostname: n12
    command:
      - sh
      - -c
      - wattmesh testnet folder --preset demo --seed 42 --genesis-time "$$WATTMESH_GENESIS_TIME" --hosts 'n{nn}' --p2p-port 4001 --rpc-port 8645 --rpc-host 0.0.0.0 --insecure-rpc --broker mqtt://broker:1883 $${WATTMESH_GENESIS_PROTOCOL:+--protocol=$$WATTMESH_GENESIS_PROTOCOL} --node n12 --out /data/node && exec wattmesh start --data-dir /data/node
    depends_on:
      broker:
        condition: service_healthy
    stop_grace_period: 30s
    volumes:
      - n12:/data
  meters:
    image: ${WATTMESH_IMAGE:-wattmesh}
    environment:
      WATTMESH_GENESIS_TIME: ${WATTMESH_GENESIS_TIME:?write the start of the chain into .env, as docs/guides/deployment.md says}
      WATTMESH_GENESIS_PROTOCOL: ${WATTMESH_GENESIS_PROTOCOL:-}
    entrypoint: []
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    init: true
    read_only: true
    tmpfs:
      - /tmp
    cap_drop:
      - ALL
    command:
      - sh
      - -c
      - wattmesh testnet folder --preset demo --seed 42 --genesis-time "$$WATTMESH_GENESIS_TIME" --hosts 'n{nn}' --p2p-port 4001 --rpc-port 8645 --rpc-host 0.0.0.0 --insecure-rpc --broker mqtt://broker:1883 $${WATTMESH_GENESIS_PROTOCOL:+--protocol=$$WATTMESH_GENESIS_PROTOCOL} --all --out /data/net && exec wattmesh meters simulate --testnet /data/net --state /data/meters --confirm stored --interval 1s
    depends_on:
      broker:
        condition: service_healthy
    healthcheck:
      disable: true
    volumes:
      - meters:/data
  prometheus:
    image: prom/prometheus:v3.5.0
    security_opt:
      - no-new-privileges:true
    restart: unless-stopped
    configs:
      - source: prometheus
        target: /etc/prometheus/prometheus.yml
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
