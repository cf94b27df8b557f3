import { flatTariff } from '../market/sharing/testing/community.ts';
import { createTestGenesis, createTestMarket, decree, TEST_POLICY } from '../market/testing/helpers.ts';
import { checkSupported, upgradeFileBody } from '../market/upgrade.ts';
import type { Genesis } from '../protocol/types.ts';
import { checkGenesis } from './genesis.ts';
import { describeRules, marketRow } from './testing/helpers.ts';

const V6 = { community: { version: 6 } };
const FIRST = { step: 0, sequence: 0 };
const file = (version: number, fromStep = 2) => upgradeFileBody({ version, fromStep });
const scheduled = (version: number, fromStep: number, sequence = 0) =>
  decree('upgrade', { step: 0, sequence }, { version, fromStep });
const policyOf = (terms = {}) => ({ ...TEST_POLICY, tariff: flatTariff(terms) });
const sharing = (terms = {}) => decree('policy', FIRST, { policy: policyOf(terms), fromStep: 2 });
const genesisIs = (change: Partial<Genesis>) =>
  checkGenesis({ ...createTestGenesis(), ...change }, { development: false });

/** Step 4 opens for orders when step 2 starts. */
function supportedAt(offsetMs: number, bodies = [scheduled(8, 5)]) {
  const market = createTestMarket(createTestGenesis({ version: 7 }));
  market.accept(market.startMs(0) - 1, bodies);
  return checkSupported(market.genesis, market.state(), market.startMs(2) + offsetMs);
}

describeRules('upgrades', [
  marketRow('TX_WINDOW_CLOSED', [[file(6, 3), { atMs: 0 }]], [[file(6, 3)]]),
  marketRow(
    'UPGRADE_FILE',
    [[file(6)]],
    [[{ ...file(6), step: 1 }], [{ ...file(6), sequence: 1 }], [{ ...file(6), account: 1 }]],
  ),
  marketRow(
    'UPGRADE_VERSION',
    [[file(6)], [scheduled(7, 5), V6]],
    [[file(5)], [file(7)], [scheduled(6, 0), V6], [scheduled(8, 5), V6]],
  ),
  marketRow('UPGRADE_TIME_LOCK', [[scheduled(7, 5), V6]], [[scheduled(7, 4), V6]]),
  marketRow('TX_VERSION', [[sharing(), V6]], [[sharing()]]),
  marketRow(
    'POLICY_RANGE',
    [[sharing({ key: 2, sharesBps: [10_000] }), V6]],
    [
      { key: 3, sharesBps: [1] },
      { key: 1 },
      { sharesBps: [10_000, 1] },
      { vatBps: 10_001 },
      { leviesMicroEurPerKwh: 10_000_001 },
    ].map((terms) => [sharing(terms), V6]),
  ),
  {
    code: 'PROTOCOL_UNSUPPORTED',
    accepts: () => [supportedAt(-1), supportedAt(0, [scheduled(8, 5), scheduled(7, 0, 1)])],
    rejects: () => [supportedAt(0)],
  },
  {
    code: 'GENESIS_VERSION',
    accepts: () => [{}, { version: 6, policy: policyOf() }].map(genesisIs),
    rejects: () => [{ version: 0 }, { version: 5 }, { version: 8 }, { policy: policyOf() }].map(genesisIs),
  },
]);
