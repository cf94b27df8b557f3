/** The words that people use for our commands. They only produce suggestions; none of them runs a command. */

/** Each word, with others that mean the same. A plural needs no entry. */
export const SYNONYMS: Readonly<Record<string, string>> = {
  show: 'get view describe display print cat query detail read fetch',
  list: 'ls all',
  new: 'create make',
  generate: 'gen',
  rm: 'remove delete del',
  find: 'search lookup',
  verify: 'validate',
  latest: 'last best newest recent current',
  info: 'information',
  chain: 'blockchain ledger',
  testnet: 'devnet localnet regtest cluster compose anvil hardhat evm',
  net: 'network p2p',
  node: 'daemon container client server',
  tx: 'transaction txn receipt',
  mempool: 'pool',
  member: 'prosumer account user home household participant',
  peer: 'connection',
  time: 'clock timestamp mocktime',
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
  peers: 'peer, peer info, net peer, net list, banned',
  'chain info':
    'info, chain status, chain stats, latest, height, head, tip, finality, final, difficulty, fork, reorg, block number, block count, block height',
  'chain show':
    'find, show, show value, inspect value, member value, member show value, member info, trade value, trade show value, balance value, balance show value, member balance value',
  'chain blocks': 'block list, header list, chain list, chain log, chain history',
  'chain block': 'block, genesis show, header, block hash, block show value, block find, block info',
  'chain tx': 'tx, tx show value, tx status, tx info, tx find, trace, order status value, order show value',
  'chain mempool': 'mempool, pending, unconfirmed, tx mempool, tx pending, tx list',
  'chain verify': 'chain check, fsck',
  'chain trace': 'block trace, block replay, chain replay, block debug, state diff',
  'chain compare': 'compare, diff, node compare, node diff, chain diff',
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
  logs: 'log, tail',
  'log-level': 'logging, verbosity, set log level',
  rpc: 'call, api, request, method, json rpc',
  doctor: 'diagnose, troubleshoot',
};

/** Phrases for the commands that change something. A typed value goes to the option at a command's end. */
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
  'testnet clean': 'system prune, testnet prune, cleanup, purge, testnet rm',
  'testnet advance':
    'advance, testnet mine, mine block, generate, generate block, generate to address, testnet step, testnet next, next step, next block, tick, warp, roll, skip, forward, fast forward, time travel, time increase, time increase to, time set, time set next block, time advance, time skip, time jump, time warp, mine up to, mock scheduler',
  'testnet advance --blocks':
    'testnet mine value, mine value, mine block value, generate value, generate block value, generate to address value',
  'testnet advance --steps': 'advance value, testnet advance value, testnet step value, tick value',
  'testnet advance --seconds':
    'warp value, skip value, forward value, fast forward value, time increase value, time advance value, time skip value, time warp value, mock scheduler value',
  'testnet save':
    'save, snapshot, testnet snapshot, take snapshot, snapshot new, testnet checkpoint, testnet backup, testnet dump, state dump, state save, dump txoutset',
  'testnet up --from':
    'revert, revert to snapshot, rollback, roll back, rewind, undo, go back, testnet restore, testnet load, testnet reset, state load, state restore, snapshot load, snapshot restore, snapshot revert, load fixture, load txoutset, invalidate block',
  'peers add': 'peer add, peer connect, peer dial',
  'peers drop': 'peer drop, peer rm, peer disconnect',
  'peers ban': 'ban, set ban',
  'mine start': 'miner start',
  'mine stop': 'miner stop',
  'market order': 'order new, order place, order submit, order send',
  'market order buy': 'buy, bid, order buy',
  'market order sell': 'sell, offer, ask, order sell',
  'market cancel': 'cancel value, order cancel, order rm, order withdraw',
  'member register': 'join, member add, member new',
  'regulator admit': 'member add, member approve',
  'regulator end-membership': 'member rm',
  'key new': 'key add, key generate, address new, address generate',
  'recovery create': 'recovery generate',
  'upgrade create': 'upgrade generate',
  'data backup': 'key backup, snapshot',
  'export chain': 'chain dump',
  billing: 'invoice',
};

/** These take a folder, whose name may be any word. */
export const FOLDER_COMMANDS: readonly string[] = ['testnet save', 'testnet up --from'];

/** Phrases for which no single command is the answer. */
export const ADVICE: Readonly<Record<string, string>> = {
  'Stop a testnet with "wattmesh testnet down", and a node with "wattmesh stop".': 'shutdown, quit, exit',
  'Every node serves the dashboard. "wattmesh testnet status" shows the addresses, and "wattmesh testnet open" serves a finished run.':
    'dashboard, dashboard open, dashboard start, dashboard url',
};

/** The option that takes the name which people type after these commands. */
export const VALUE_OPTIONS: Readonly<Record<string, string>> = {
  status: '--node',
  top: '--node',
  peers: '--node',
  stop: '--node',
  logs: '--node',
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
  from: 'load-state state snapshot restore',
  'manual-clock': 'no-mining mocktime',
  tail: 'lines limit n',
  follow: 'watch f',
  member: 'account address user prosumer',
};
