/**
 * Four hours of October 2027 and seven of November. In each, member 0 imports 3 kWh and member 1 feeds in 1 kWh. The
 * aggregator sells at 30 ct and buys at 10, so shared energy costs 20.
 */

import { hashReference } from '../../../chain/market/postings.ts';
import type { PlannedStep } from '../../../chain/market/sharing/testing/community.ts';
import { decree } from '../../../chain/market/testing/helpers.ts';
import { POSTING_KINDS, type PostingKind } from '../../../chain/protocol/membership.ts';
import type { NodeAccess } from '../../access/node-access.ts';
import type { Warning } from '../../rpc/schema/warnings.ts';
import { createHomeDocumentReader } from '../home/document.ts';
import { plannedChain } from './planned-chain.ts';

const GIVEN = { params: { calendarStartMs: Date.parse('2027-10-31T20:00+01:00') } };
const FLOWS_WH = [3000, -1000];

/** A posting to member 0 for October. */
export type OctoberPosting = readonly [kind: PostingKind, cents: number, reference: string];

/** The supplier's part of October, 8 kWh, is cleared; 30 ct of the remaining 80 are paid. */
export const INVOICED: readonly OctoberPosting[] = [
  ['correction-credit', 240, 'clear/p-0000/0/1'],
  ['payment', 30, 'bank 1'],
];

export function homeChain(postings: readonly OctoberPosting[] = []): ReturnType<typeof plannedChain> {
  const { genesisRoot } = plannedChain([{ flowsWh: FLOWS_WH }], GIVEN).state;
  const entries = postings.map(([kind, cents, reference]) => ({
    kind: POSTING_KINDS.indexOf(kind),
    account: 0,
    amountNanoEur: BigInt(Math.round(cents * 1e7)),
    reference: hashReference(genesisRoot, reference),
    ...{ fromStep: 0, untilStep: 4, importWh: 0, exportWh: 0 },
  }));
  const bodies = entries.length === 0 ? [] : [decree('post', { step: 9, sequence: 0 }, { entries })];
  const stepOf = (step: number): PlannedStep => ({ flowsWh: FLOWS_WH, bodies: step === 0 ? bodies : [] });
  return plannedChain(
    Array.from({ length: 11 }, (_, step) => stepOf(step)),
    GIVEN,
  );
}

/** The document of a node on that chain. */
export function documentOf(
  { access }: ReturnType<typeof plannedChain>,
  member: number | null,
  { warnings = [], ...own }: Partial<NodeAccess> & { warnings?: Warning[] } = {},
): ReturnType<typeof createHomeDocumentReader> {
  const config = { ...access.config, member, household: null, metering: null };
  const network = { peers: () => [{}] } as unknown as NodeAccess['network'];
  const node = { ...access, network, config, agent: null, nowMs: access.core.clockMs, ...own };
  return createHomeDocumentReader(node, () => warnings);
}
