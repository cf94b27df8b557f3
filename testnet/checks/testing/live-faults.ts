/** Faults for ../planted.chaos.test.ts, which builds a copy of the program with these edits. */

export interface LiveFault {
  /** The value of PLANT that switches it on. */
  plant: string;
  /** Parts of the names of the checks that must fail. */
  fails: string[];
  /** The body of a scenario; without one, the fault meets `testnet run`. */
  scenario?: string;
  options?: string[];
}

export const EDITS: [path: string, from: string, to: string][] = [
  [
    'node/chain/core/producer.ts',
    'given.candidates(),',
    "given.candidates().filter(({ body }) => process.env.PLANT !== 'omit' || body.account !== 2),",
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
    'node/daemon/host/serve.ts',
    'createHandlers(access)',
    "require('../../../testnet/checks/testing/false-answers.ts').falsify(createHandlers(access), access)",
  ],
];

export const LIVE_FAULTS: LiveFault[] = [
  { plant: 'no-trades', fails: ['what the agents decided'] },
  { plant: 'silent', fails: ['reported every step'] },
  { plant: 'swap', fails: ['total energy on the chain', 'load, sun and battery', "the feeder's meter"] },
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
    scenario: `await net.node('n03').call('node_shutdown');
      await net.partition([['n01']]);
      await net.advance({ blocks: 8 });
      throw new Error('planted');`,
    fails: ['no node dies', 'every node answers', 'share one tip', 'ran to its end'],
  },
  {
    plant: 'rewrite',
    scenario:
      "await net.node('n01').call('net_traffic'); await net.node('n02').call('net_traffic'); await net.node('n03').call('net_traffic');",
    fails: ['never conflict', 'no final transaction', 'no confirmed transaction', 'known to have expired'],
  },
];
