/** Text of the Network page's controls. It loads with that page. */
import { many } from './many.ts';

export const nodes = {
  find: 'Find a node',
  select: 'Select',
  unknown: (name: string) =>
    `This testnet has no node "${name}". Enter a name, a range such as n01-n03, a member id or a peer id.`,
  halves: 'Split in halves',
  halvesHint: 'Partition the network into two sides with equal numbers of miners',
  ended: 'This run has ended. To inject faults, start a testnet with',
  selection: 'Selected nodes',
  noSelection: 'No node selected',
  clickOne: 'Click a node to see its links and its state.',
  clickMore: 'Click several to act on them together.',
  selected: (nodes: number, names: string) => `${many(String(nodes), 'node')} selected: ${names}`,
  clear: 'Clear',
  servesPage: 'Serves this page',
  openDashboard: (name: string) => `Open the dashboard of ${name}`,
  faults: 'Faults',
  none: 'none',
  guest: 'The testnet did not start this node.',
  faultKinds: {
    down: 'not running',
    paused: 'paused',
    partition: 'partition',
    topology: 'only selected links allowed',
    'black-hole': 'black hole',
    slow: 'slow links',
    throttle: 'download throttled',
    ban: "link cut by an owner's ban",
    'automatic-ban': 'link cut by an automatic ban',
    skew: 'clock skewed',
  },
  /** For the picture, which has little room. */
  faultMarks: {
    partition: 'split',
    'black-hole': 'hole',
    slow: 'slow',
    throttle: 'throttled',
    skew: 'skewed',
  } as Partial<Record<string, string>>,
  verbs: {
    kill: { label: 'Kill', hint: 'Kill the process at once, as in a power cut' },
    start: { label: 'Start', hint: 'Restart the node with its stored data' },
    pause: { label: 'Pause', hint: 'Freeze the process, and keep its connections open' },
    resume: { label: 'Resume', hint: 'Let the paused process continue' },
    partition: {
      label: 'Split off',
      hint: 'Partition the selected nodes from the rest, in addition to any earlier split',
    },
    slow: { label: 'Slow links', hint: 'Delay outgoing traffic by 300 to 350 ms' },
    skew: { label: 'Skew clock', hint: 'Set the clock 14 s ahead' },
    corrupt: { label: 'Corrupt', hint: 'Flip bits in the database; a running node restarts' },
  },
  ownNode: {
    title: (name: string) => `${name} serves this page`,
    kill: 'The page stops until you start the node again, and then needs its new token:',
    pause: 'The page stops until you resume the node:',
    corrupt: 'The node restarts, and the page then needs its new token.',
    others: 'Other nodes have a dashboard too, each with its own token:',
    confirm: (verb: string) => `${verb} anyway`,
  },
} as const;
