import { beforeEach, expect, it, vi } from 'vitest';
import { enterSandbox, writeFiles } from '../cli/testing/sandbox.ts';
import * as thread from '../daemon/roles/plugins/thread.ts';
import { simulate } from './simulate.ts';

const load = { file: 'load.csv', unit: 'kWh' };

// Threads would take seconds to start. Homes with measured data need none, and the plug-in's is replaced.
beforeEach(() => {
  enterSandbox();
  const rows = Array.from(
    { length: 24 },
    (_, hour) => `${new Date(Date.UTC(2024, 5, 30, hour)).toISOString()},1`,
  );
  writeFiles({
    'mine.mjs': '',
    'load.csv': ['start,load', ...rows].join('\n'),
    'community.json': {
      name: 'Lane',
      timeZone: 'UTC',
      location: { latitude: 51, longitude: 0 },
      tariff: { buyPerKwh: 0.3, feedInPerKwh: 0.1 },
      members: ['A', 'B'].map((name) => ({ name, load })),
    },
  });
});

function fail() {
  throw new Error('planted');
}

it.each([
  ['throws', fail, [expect.stringMatching(/^Controller mine: .* failed .*planted/)]],
  ['keeps each proposal', (_method, [, proposed]) => ({ result: proposed, hasReadProposal: true }), []],
])('simulate() warns only of failures, with a controller that %s', async (_, ask, warnings) => {
  const plugin = { name: 'mine', optionalMethods: ['order'], ask, isOff: () => false, close() {} };
  vi.spyOn(thread, 'loadPlugin').mockReturnValue(plugin);

  const report = await simulate({ community: 'community.json', controller: 'mine.mjs' });
  expect(report.warnings.filter((text) => text.includes('Controller'))).toEqual(warnings);
});
