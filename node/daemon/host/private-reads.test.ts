import { expect, it } from 'vitest';
import { choosePrivateReads } from './private-reads.ts';

const choose = ({ membersOnly, p2p = {}, lab = null, metering = null, hasSimulatedMeter = false }) =>
  choosePrivateReads({
    dataDir: '/nonexistent/node',
    config: { p2p, lab, metering },
    genesis: { membersOnly },
    hasSimulatedMeter,
  });

it.each([
  ['a founded chain', { membersOnly: true }, 'all'],
  ['a founded chain with the settings of a testnet', { membersOnly: true, lab: {} }, 'all'],
  ['a node that admits only members', { p2p: { membersOnly: true } }, 'all'],
  ['a real meter on an open chain', { metering: {} }, 'readings'],
  ['the simulated meter of dev', { metering: {}, hasSimulatedMeter: true }, 'none'],
  ['a testnet with a meter', { lab: {}, metering: {} }, 'none'],
  ['an open chain without a meter', {}, 'none'],
])('chooses what is private for %s', (_, place, withheld) => {
  expect(choose(place)).toBe(withheld);
});
