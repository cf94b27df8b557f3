/** The words that people use for our commands. They only produce suggestions; none of them runs a command. */

/** Each word, with others that mean the same. A plural needs no entry. */
export const SYNONYMS: Readonly<Record<string, string>> = {
  show: 'get view describe display print cat query detail read fetch',
  list: 'ls all',
  new: 'create generate gen make',
  rm: 'remove delete del',
  find: 'search lookup',
  verify: 'validate',
  latest: 'last best newest recent current',
  info: 'information',
  chain: 'blockchain ledger',
  testnet: 'devnet localnet regtest cluster compose',
  net: 'network p2p',
  node: 'daemon container client server',
  tx: 'transaction txn receipt',
  mempool: 'pool',
  member: 'prosumer account user home household participant',
  peer: 'connection',
  mine: 'mining',
  key: 'wallet keystore',
  config: 'configuration setting',
  dashboard: 'ui web gui explorer browse browser',
};

/** These words say where to look, and fit every command in the tables below. */
export const SCOPE_WORDS = 'chain node net testnet system eth admin my';

/** These words fit every command that only reads. */
export const READ_WORDS = 'show list info status latest raw count content inspect by market community';

/** Phrases for the commands that only read. Word order does not matter, and `value` stands for an id or number. */
export const READING: Readonly<Record<string, string>> = {
  status:
    'status, node, node info, net info, system info, health, ping, uptime, sync, syncing, chain id, node version, whoami',
  top: 'top, watch, monitor, stats, event',
  peers: 'peer, peer info, net peer, net list, ban, banned',
  'chain info':
    'info, chain status, chain stats, latest, height, head, tip, finality, final, difficulty, fork, reorg, block number, block count, block height',
  'chain show':
    'find, show, show value, inspect value, member value, member show value, member info, trade value, trade show value, balance value, balance show value, member balance value',
  'chain blocks': 'block list, header list, chain list, chain log, chain history',
  'chain block': 'block, genesis show, header, block hash, block show value, block find, block info',
  'chain tx': 'tx, tx show value, tx status, tx info, tx find, trace, order status value, order show value',
  'chain mempool': 'mempool, pending, unconfirmed, tx mempool, tx pending, tx list',
  'chain verify': 'chain check, fsck',
  'member list': 'member, balance, member balance, key balance, miner list',
  'market trades': 'trade, market history, market list',
  'market book': 'book, order book, depth, bid list, offer list, ask list',
  'market orders': 'order list, order status, order show, order open',
  'market step': 'step, market status, market info, auction',
  'price now': 'price, price forecast',
  'prosumer statement': 'statement, bill, member bill, invoice value, saving',
  'community kpis': 'kpi, metric, market stats',
  'regulator policy': 'policy, tariff',
  'member status': 'membership',
  'mine info': 'mine status, miner status, miner info, hash rate',
  'config show': 'config',
  'key list': 'key, address',
  'meters list': 'meter, reading',
  'testnet status': 'ps, node list, testnet node list, testnet info, testnet show, port, url',
  'testnet logs': 'log, tail',
  rpc: 'call, api, request, method, json rpc',
  doctor: 'diagnose, troubleshoot',
};

/** Phrases for the commands that change something. */
export const ACTING: Readonly<Record<string, string>> = {
  start: 'node start, node run, serve',
  init: 'node init, setup',
  'testnet up': 'up, launch, testnet new, testnet init, net new, net start',
  'testnet down': 'down, testnet stop, testnet shutdown, net stop, destroy, teardown',
  'testnet kill': 'kill, crash, stop value, testnet stop value',
  'testnet start': 'restart, start value, node start value',
  'testnet pause': 'pause, freeze',
  'testnet resume': 'resume, unpause, unfreeze',
  'testnet partition': 'partition, split, disconnect, isolate',
  'testnet heal': 'heal, reconnect, merge',
  'testnet slow': 'delay, latency',
  'testnet add': 'node add, scale',
  'testnet rm': 'node rm, rm value',
  'testnet clean': 'system prune, testnet prune, cleanup, purge, testnet reset, testnet rm',
  'mine start': 'testnet mine, mine value, mine block, miner start',
  'mine stop': 'miner stop',
  'market order': 'order new, order place, order submit, order send',
  'market order buy': 'buy, bid, order buy',
  'market order sell': 'sell, offer, ask, order sell',
  'market cancel': 'cancel value, order cancel, order rm, order withdraw',
  'member register': 'join, member add, member new',
  'regulator admit': 'member add, member approve',
  'regulator end-membership': 'member rm',
  'key new': 'key add, address new',
  'data backup': 'key backup, snapshot',
  'export chain': 'chain dump',
  billing: 'invoice',
};

/** Phrases for which no single command is the answer. */
export const ADVICE: Readonly<Record<string, string>> = {
  'Stop a testnet with "wattmesh testnet down", and a node with Ctrl-C or "wattmesh rpc node_shutdown --data-dir DIR".':
    'stop, shutdown, quit, exit',
  'Every node serves the dashboard. "wattmesh testnet status" shows the addresses, and "wattmesh testnet open" serves a finished run.':
    'dashboard, dashboard open, dashboard start, dashboard url',
};

/** The option that takes the name which people type after these commands. */
export const VALUE_OPTIONS: Readonly<Record<string, string>> = {
  status: '--node',
  top: '--node',
  peers: '--node',
  'chain info': '--node',
  'chain mempool': '--node',
  'member status': '--node',
  'meters list': '--node',
  'mine start': '--node',
  'mine stop': '--node',
  'mine info': '--node',
  'market trades': '--member',
  'prosumer statement': '--member',
};

/** Each option, with its names in other tools. */
export const OPTION_SYNONYMS: Readonly<Record<string, string>> = {
  rpc: 'rpc-url url host port endpoint rpcconnect rpcport r H',
  'data-dir': 'datadir home',
  out: 'output o',
  json: 'format output o j jq',
  limit: 'count number last tail n L',
  tail: 'lines limit n',
  follow: 'watch f',
  member: 'account address user prosumer',
};
