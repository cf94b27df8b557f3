/** Faults for ../planted.chaos.test.ts, which builds a copy of the program with these edits. */

export interface LiveFault {
  /** The value of PLANT that switches it on. */
  plant: string;
  /** Parts of the names of the checks that must fail. */
  fails: string[];
  /** The body of a scenario; without one, the fault meets `testnet run`. */
  scenario?: string;
  /** Replaces the command and its size. Its testnet is its own, and a scenario's file is added. */
  command?: string;
  options?: string[];
  /** Replaces the three miners without further homes. */
  size?: string[];
  /** Runs after the others, because a node that lags makes its check inconclusive. */
  isAlone?: boolean;
}

export const EDITS: [path: string, from: string, to: string][] = [
  [
    'node/chain/core/machine.ts',
    'persist(machine, { connected, stored });',
    `if (process.env.PLANT === 'core-bug' && process.argv.join().includes('n02') && chain.tip().height >= 12)
      throw new Error('planted');
    if (process.env.PLANT === 'death' && process.argv.join().includes('n02') && chain.tip().height >= 24)
      process.kill(process.pid, 'SIGKILL');
    persist(machine, { connected, stored });`,
  ],
  [
    'node/daemon/host/network.ts',
    'side.handlers.onPeerIntroduced?.(peerId, protocols);',
    `side.handlers.onPeerIntroduced?.(peerId, protocols);
    if (process.env.PLANT === 'caught-bug') throw new TypeError('planted');`,
  ],
  [
    'node/chain/core/execution.ts',
    'return isViolation(result) ? result : (checkExecution(block, result) ?? result);',
    `if (process.env.PLANT === 'other-rules' && process.argv.join().includes('n02') && height >= 24)
      return { code: 'BLOCK_STATE_ROOT', message: 'planted' };
    return isViolation(result) ? result : (checkExecution(block, result) ?? result);`,
  ],
  [
    'node/daemon/api/net.ts',
    'access.network.controls.drop(peerId)',
    "process.env.PLANT === 'wrong-ban' ? (access.network.penalise(peerId, 100, 'planted'), { peerId, wasConnected: true, wasAdded: false }) : access.network.controls.drop(peerId)",
  ],
  [
    'node/chain/core/producer.ts',
    'given.candidates(),',
    `given.candidates().filter(({ body }) =>
      !(process.env.PLANT === 'omit' && body.account === 2) &&
      !(process.env.PLANT === 'omit-cancels' && require('../protocol/codec.ts').kindOf(body) === 'cancel')),`,
  ],
  [
    'node/daemon/roles/member/live-member.ts',
    'submitAll(options, transactions);',
    `submitAll(options, transactions.filter(({ body }) =>
      !(process.env.PLANT === 'no-trades' && ['order', 'contract'].includes(kindOf(body))) &&
      !(process.env.PLANT === 'silent' && kindOf(body) === 'reading' && body.account === 1)));`,
  ],
  [
    'node/daemon/roles/metering/step-reader.ts',
    'exportRegisterWh: close.exportWh,',
    `exportRegisterWh: close.exportWh,
    ...(process.env.PLANT === 'swap' && account < 5 && { importRegisterWh: close.exportWh, exportRegisterWh: close.importWh }),`,
  ],
  [
    'node/daemon/roles/metering/trading-pause.ts',
    'if (isOver()) return null;',
    "if (isOver()) return null;\nif (process.env.PLANT === 'needless-pause' && account === 1) return { cause: 'silent', reason: 'planted' };",
  ],
  [
    'node/daemon/roles/metering/meter-cadence.ts',
    "enter('steady');",
    "enter(process.env.PLANT === 'endless-pause' ? cadence : 'steady');",
  ],
  [
    'node/daemon/api/submit.ts',
    'const { idHex, violation } = await',
    "if (process.env.PLANT === 'ack-drop') return transactionIdHex(transaction);\nconst { idHex, violation } = await",
  ],
  [
    'node/daemon/host/node.ts',
    'restrictToOwner(folder.root);',
    `restrictToOwner(folder.root);
    if (process.env.PLANT === 'amnesia') require('node:fs').rmSync(folder.chain, { recursive: true, force: true });
    if (process.env.PLANT === 'no-outbox') require('node:fs').rmSync(folder.outbox, { recursive: true, force: true });`,
  ],
  [
    'node/daemon/host/listeners.ts',
    'effect.from, effect.verdict,',
    "effect.from, process.env.PLANT === 'no-relay' ? 'ignore' : effect.verdict,",
  ],
  [
    'node/chain/core/transactions.ts',
    "emit(machine, { type: 'publish', topic: 'tx', bytes });",
    "if (process.env.PLANT !== 'no-tx-gossip') emit(machine, { type: 'publish', topic: 'tx', bytes });",
  ],
  [
    'node/daemon/host/serve.ts',
    'createHandlers(access)',
    "require('../../../testnet/checks/testing/false-answers.ts').falsify(createHandlers(access), access)",
  ],
  [
    'node/inputs/tariffs/convert.ts',
    'vatBps: percentToBps(charges.vatPercent),',
    "vatBps: percentToBps(charges.vatPercent) + Number(process.env.PLANT === 'other-terms'),",
  ],
  [
    'node/chain/market/step-auction.ts',
    '.filter((order) => mayTrade(',
    ".filter((order) => process.env.PLANT !== 'no-auction' && mayTrade(",
  ],
  [
    'node/daemon/roles/member/negotiation-transport.ts',
    'onFrame(peerId, bytes) {',
    "onFrame(peerId, bytes) {\nif (process.env.PLANT === 'idle-market') return 'busy';",
  ],
  [
    'node/home/agent/zone-prices.ts',
    'if (view === null) return;',
    "if (view === null) return;\nif (process.env.PLANT === 'no-prices') steps.clear();",
  ],
  [
    'node/daemon/roles/member/intent-topics.ts',
    'const next = ',
    "const next = process.env.PLANT === 'no-ring' ? (neighbourhood + 1) % (zones.at(-1)! + 1) : ",
  ],
  [
    'node/daemon/roles/member/live-member.ts',
    'forwarded: forwards ?',
    "forwarded: forwards && process.env.PLANT !== 'no-forwarding' ?",
  ],
  [
    'node/daemon/roles/oracle/oracle.ts',
    'if (observed.has(step)) continue;',
    "if (observed.has(step) || process.env.PLANT === 'idle-market') continue;",
  ],
  [
    'node/chain/core/outbox/fates.ts',
    'if (isNewTip) r',
    "if (isNewTip && process.env.PLANT !== 'no-repeats') r",
  ],
  [
    'node/chain/core/outbox/offers.ts',
    'machine.peers.set(peer, queue);',
    "machine.peers.set(peer, queue);\nif (process.env.PLANT === 'no-repeats') return;",
  ],
];

/** Finds a `step` whose order window has just opened. After a late block, most of a window may have passed unseen. */
const FRESH_STEP = `let step, leftMs;
  do {
    step = (await net.advance({ steps: 1 })).settledStep + 4;
    const { deliveryFromMs } = await net.node('n01').call('market_getStep', { step });
    leftMs = deliveryFromMs - (await net.node('n01').call('chain_getInfo')).timestampMs;
  } while (leftMs < 12_000);`;

/** A cut-off home takes an order for that step. */
const CUT_OFF_ORDER = `${FRESH_STEP}
  await net.partition([['n04']]);
  await net.node('n04').call('market_submitOrder', { step, side: 'buy', energyWh: 300, limitMicroEurPerKwh: 200_000 });`;
const RESTART = "await net.kill('n04'); await net.start('n04');";

/** Kills three of four miners from outside, and starts two again. */
const killFromOutside = (isDeclared: boolean): string => `for (const name of ['n02', 'n03', 'n04']) {
    ${isDeclared ? 'await net.expectExit(name);' : ''}
    process.kill((await net.node(name).call('node_info')).pid, 'SIGKILL');
  }
  await net.start('n02'); await net.start('n03'); await net.advance({ steps: 4 });`;

const LINE = "await net.connect([['n01', 'n02'], ['n02', 'n03']]); await net.advance({ steps: 6 });";
const NINE_HOMES = 'run --miners 1 --prosumers 8 --warm-up-days 0 --single-process';
const PACED = 'chaos --miners 3 --prosumers 1 --paced';

export const LIVE_FAULTS: LiveFault[] = [
  { plant: 'no-trades', fails: ['what the agents decided'] },
  { plant: 'silent', fails: ['reported every step'] },
  { plant: 'needless-pause', fails: ['agents paused only'] },
  {
    plant: 'endless-pause',
    scenario: `await net.kill('meters'); await net.advance({ steps: 3 });
      await net.start('meters'); await net.advance({ steps: 8 });`,
    fails: ['agents paused only'],
  },
  { plant: 'swap', fails: ['total energy on the chain', 'load, sun and battery', "the feeder's meter"] },
  {
    plant: 'silent',
    scenario: "await net.advance({ steps: 6 }); await net.kill('n02');",
    fails: ['reported every step'],
  },
  {
    plant: 'ack-drop',
    scenario:
      "await net.node('n01').call('market_submitOrder', { side: 'sell', energyWh: 400, limitMicroEurPerKwh: 100_000 });",
    fails: ['every acknowledged transaction'],
  },
  {
    plant: 'amnesia',
    scenario: "await net.stop('n02'); await net.start('n02');",
    fails: ['takes back a final block'],
  },
  ...['no-repeats', 'no-outbox'].map((plant) => ({
    plant,
    size: ['--miners', '3', '--prosumers', '1', '--warm-up-days', '0'],
    scenario: `${CUT_OFF_ORDER} ${plant === 'no-outbox' ? RESTART : ''} await net.heal();`,
    fails: ['every acknowledged transaction', 'no transaction was lost'],
  })),
  {
    plant: 'amnesia',
    command: PACED,
    scenario: "await net.kill('n02'); await net.start('n02');",
    fails: ['takes back a final block'],
  },
  {
    plant: 'no-outbox',
    command: PACED,
    scenario: `${CUT_OFF_ORDER} ${RESTART} await net.heal();`,
    fails: ['every acknowledged transaction'],
  },
  {
    plant: 'silent-after-restart',
    command: PACED,
    scenario: "await net.kill('n02'); process.env.PLANT = 'silent'; await net.start('n02');",
    fails: ['reported every step'],
  },
  {
    plant: 'omit-cancels',
    command: 'chaos storm --miners 3 --prosumers 1 --single-process --minutes 0.5',
    fails: ['no transaction was lost'],
  },
  {
    plant: 'omit-cancels',
    command: 'chaos --miners 1 --prosumers 1 --paced',
    // In a window that is about to close, the cancel would have no fair chance.
    scenario: `const { call } = net.node('n02');
      ${FRESH_STEP}
      const { id } = await call('market_submitOrder', { step, side: 'buy', energyWh: 300, limitMicroEurPerKwh: 200_000 });
      await call('market_cancelOrder', { id });`,
    fails: ['no transaction was lost', 'every acknowledged transaction'],
  },
  ...[true, false].map((isDeclared) => ({
    plant: 'omit',
    command: 'chaos --miners 4 --prosumers 0 --paced',
    scenario: killFromOutside(isDeclared),
    fails: ['no transaction was lost', ...(isDeclared ? [] : ['no node dies'])],
  })),
  {
    plant: 'other-rules',
    command: PACED,
    scenario: 'await net.advance({ blocks: 30 });',
    fails: ['no node refused a block'],
  },
  {
    plant: 'wrong-ban',
    command: PACED,
    scenario: `const { peerId } = await net.node('n02').call('node_info');
      await net.node('n01').call('net_dropPeer', { peerId }); await net.heal();`,
    fails: ['no node banned another'],
  },
  { plant: 'no-relay', scenario: LINE, fails: ['gossip carries'] },
  { plant: 'no-tx-gossip', scenario: LINE, fails: ['gossip carries'] },
  {
    plant: 'other-terms',
    size: ['--miners', '1', '--warm-up-days', '0', '--community', 'docs/examples/street.json5'],
    fails: ["the chain's tariff"],
  },
  {
    plant: 'no-auction',
    size: ['--prosumers', '2'],
    fails: ['computes the same amounts', "each member's statement", 'the auction traded'],
  },
  {
    plant: 'idle-market',
    size: ['--miners', '1', '--prosumers', '9', '--seed', '7', '--start-hour', '11'],
    fails: ['the oracles reported', 'members negotiated'],
    isAlone: true,
  },
  { plant: 'no-prices', command: `${NINE_HOMES} --steps 12`, fails: ['negotiators learn'] },
  { plant: 'no-ring', command: `${NINE_HOMES} --steps 4`, fails: ['intents reach'] },
  {
    plant: 'no-forwarding',
    // The light homes meet only through the one full node, which reads two of the three neighbourhoods.
    command: 'chaos storm --plan testnet/checks/testing/star-plan.json',
    fails: ['intents reach'],
  },
  { plant: 'core-bug', fails: ['no node met a bug'] },
  {
    plant: 'death',
    size: ['--miners', '4', '--prosumers', '0', '--warm-up-days', '0'],
    fails: ['every node answers'],
  },
  { plant: 'caught-bug', fails: ['no node met a bug'] },
  { plant: 'omit', fails: ['no transaction was lost'] },
  {
    plant: 'wrong-results',
    options: ['--policy', 'docs/examples/policy-peak-levy.mjs'],
    fails: [
      'every block executed again',
      'same final block',
      'same state root',
      'energy and money balance',
      'the records of all nodes',
      'settle every step',
      'were up for the first step',
      'proofs hold',
      'no more stale blocks',
      "the policy's decisions",
    ],
  },
  { plant: 'no-finality', fails: ['settled and final', 'some block is final', 'finality returns'] },
  { plant: 'no-finality', scenario: '', fails: ['final before the first fault'] },
  {
    plant: 'none',
    scenario: `await net.partition([['n01']]);
      await net.node('n03').call('node_shutdown');
      await net.advance({ blocks: 8 });
      throw new Error('planted');`,
    fails: ['no node dies', 'share one tip', 'ran to its end'],
  },
  {
    plant: 'rewrite',
    scenario:
      "await net.node('n01').call('net_traffic'); await net.node('n02').call('net_traffic'); await net.node('n03').call('net_traffic');",
    fails: ['never conflict', 'no final transaction', 'no confirmed transaction', 'known to have expired'],
  },
];
