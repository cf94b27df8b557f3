/** The environment variables that are not node settings, for `config check` and the manual. */

export const ENVIRONMENT_VARIABLES = {
  WATTMESH_RPC: 'Default of `--rpc`: the address of the node that commands talk to.',
  WATTMESH_READ_KEY:
    'Read key of the node at `--rpc`, unless its data folder or `--read-key-file` gives one.',
  WATTMESH_DATA_DIR: 'Default of `--data-dir`: the data folder of a single node.',
  WATTMESH_SMTP_PASSWORD: 'Password of the mail server, for `billing send`.',
  WATTMESH_NO_DISK_WARNING:
    '`1` keeps a node from warning of a nearly full disk. A full one is still reported.',
  WATTMESH_DEBUG: '`1` prints the stack trace of an error.',
  WATTMESH_SOURCE: 'In a checkout, `1` runs the TypeScript sources instead of the bundles.',
  WATTMESH_KEEP: "`1` keeps the temporary folder of every testnet of the test kit, not only a failed test's.",
  WATTMESH_BROWSER: 'In a checkout, the path of Chromium for tests and screenshots.',
  WATTMESH_IMAGE: 'Container image of the Compose files; default `wattmesh`.',
  WATTMESH_GENESIS_TIME: 'Start of the chain of a testnet in Compose, such as `2027-01-01T12:00:00Z`.',
  WATTMESH_GENESIS_PROTOCOL: 'Protocol version with which that chain was started; default: the newest.',
  XDG_DATA_HOME: 'Its subfolder `wattmesh` is the default data folder; default `~/.local/share`.',
  XDG_STATE_HOME:
    'Its subfolder `wattmesh` holds testnets, and names the most recent; default `~/.local/state`.',
  NO_COLOR: 'Any value turns colours off.',
  FORCE_COLOR: '`1` turns colours on, also in a pipe or with `NO_COLOR`; `0` turns them off.',
  NODE_EXTRA_CA_CERTS:
    'File with further certificates to trust, such as that of a node behind a private HTTPS proxy.',
  DEBUG: "`libp2p:*` prints libp2p's own log to a node's standard error.",
} as const;
