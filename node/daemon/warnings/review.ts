/** The warnings of a node that shows a stopped testnet. */
import type { Result } from '../rpc/schema/methods.ts';
import type { WarningReport } from '../rpc/schema/warnings.ts';

/** Such a node has no peers, meters or feeds, so only the warnings that follow from the chain are true. */
const FROM_CHAIN = /^(?:FINALITY_STALLED|PRICE_(?:DEFAULT|STALE|CUT)|(?:CREDIT|MEMBER|CALENDAR|TARIFF)_\w+)$/;

export function reviewReport({ warnings, notices }: WarningReport): WarningReport {
  return {
    warnings: warnings
      .filter(({ code }) => FROM_CHAIN.test(code))
      .map((warning) => ({ ...warning, remedy: 'the testnet ended in this state' })),
    notices: [
      {
        code: 'TESTNET_ENDED',
        message: 'this testnet is shown as it ended, with its clock stopped',
        remedy: 'for a running one, use wattmesh testnet up',
      },
      ...notices,
    ],
  };
}

/** A stopped testnet is ready to be read without peers. Any other node's health is returned unchanged. */
export function reviewHealth(health: Result<'node_health'>): Result<'node_health'> {
  if (!health.notices?.some(({ code }) => code === 'TESTNET_ENDED')) return health;

  const checks = health.checks.filter(({ name }) => name !== 'peers' && name !== 'readiness');
  return { ...health, checks, ready: checks.every(({ ok }) => ok) };
}
