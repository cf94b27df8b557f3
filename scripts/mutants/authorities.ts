/** Bugs in miner changes and recovery. */
import type { Mutant } from './interface.ts';

const ENTRIES = [
  {
    name: 'miners-change-before-final',
    file: 'node/chain/consensus/miner-set.ts',
    find: 'next === undefined || finalHeight < heightOf(next)',
    replace: 'next === undefined',
    why: 'a change applies on a branch that the old miners have not finalised',
  },
  {
    name: 'handovers-overlap',
    file: 'node/chain/consensus/miner-set.ts',
    find: 'if (finalHeight < schedule.sinceHeight) return schedule;',
    replace: '',
    why: 'a set hands over before it has finalised anything',
  },
  {
    name: 'pending-changes-at-once',
    file: 'node/chain/consensus/miner-set.ts',
    find: 'inForce: next,',
    replace: 'inForce: schedule.decreed,',
    why: 'several miners change in one handover',
  },
  {
    name: 'old-miners-vote',
    file: 'node/chain/consensus/finality.ts',
    find: 'schedule.sinceHeight + 1, ',
    replace: '',
    why: 'blocks of a removed miner count towards the new quorum',
  },
  {
    name: 'quorum-of-the-genesis',
    file: 'node/chain/consensus/finality.ts',
    find: 'schedule.inForce.miners.length',
    replace: 'given.miners.length',
    why: 'the quorum does not grow with the set',
  },
  {
    name: 'signal-votes',
    file: 'node/chain/consensus/conflicts.ts',
    find: ' || decodeSignal(block.signed.header.body) !== null',
    replace: '',
    why: 'the bytes of a signal are read as votes',
  },
  {
    name: 'change-not-signalled',
    file: 'node/chain/core/producer.ts',
    find: 'encodeChangeSignal(transactions) ??',
    replace: 'encodeChangeSignal([]) ??',
    why: 'a header hides its miner change',
  },
  {
    name: 'recovery-without-consent',
    file: 'node/chain/core/headers.ts',
    find: "if (!checkpoints.admit(signed)) return { outcome: 'stale' };",
    replace: '',
    why: 'a node follows a checkpoint that its operator has not accepted',
  },
  {
    name: 'recovery-lost-at-restart',
    file: 'node/chain/core/replay.ts',
    find: 'chain.checkpoints.restore(block.signedHeader);',
    replace: '',
    why: 'a node refuses its own stored recovery block',
  },
  {
    name: 'recovery-justifies-nothing',
    file: 'node/chain/consensus/finality.ts',
    find: 'Math.max(before.justified, heightOf(recovered))',
    replace: 'before.justified',
    why: 'fork choice may leave the checkpoint',
  },
  {
    name: 'recovery-by-old-miners-only',
    file: 'node/chain/consensus/miner-set.ts',
    find: '(findRecoveredSet(schedule, body) ?? schedule.inForce).miners',
    replace: 'schedule.inForce.miners',
    why: 'no new miner can start the recovery',
  },
];

export const AUTHORITIES = ENTRIES.map(
  (entry): Mutant => ({ ...entry, class: 'consensus', protocol: 'miner-changes' }),
);
