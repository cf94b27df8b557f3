# One member's node in a founded community. Setup: docs/guides/deployment.md
services:
  node:
    image: wattmesh
    pull_policy: never
    init: true
    restart: unless-stopped
    stop_grace_period: 30s
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    environment:
      WATTMESH_KEYS_PASSWORD_FILE: /run/secrets/keys-password
      WATTMESH_P2P_HOST: 0.0.0.0
      WATTMESH_P2P_PORT: "4001"
      WATTMESH_METERING_HOST: 0.0.0.0
    ports:
      - "4001:4001"
      - "${LAN_ADDRESS:-127.0.0.1}:1883:1883"
    secrets: [keys-password]
    tmpfs: [/tmp]
    volumes: ["data:/data"]

secrets:
  keys-password:
    file: ./keys-password

volumes:
  data:
