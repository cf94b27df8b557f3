/** The Merkle root of a month's settlement, and the file with which a member checks its share against it. */

import * as z from 'zod';
import type { FinalMember, FinalSettlement } from '../../../chain/accounting/final-settlement.ts';
import { owedNanoEur } from '../../../chain/accounting/period.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { type IncentiveRates, RATE_FIELDS } from '../../../chain/protocol/incentives.ts';
import type { FinalSaving } from '../../../daemon/rpc/schema/billing.ts';
import { nanoEur } from '../../../daemon/rpc/schema/common.ts';
import { billingError } from '../errors.ts';
import { sha256 } from '../stored-files.ts';
import type { ChainMonth } from './chain-month.ts';

const energies = () => z.array(z.int().min(0));
const hash = () => z.string().regex(/^[0-9a-f]{64}$/);

/** Lists have one value per step. */
const CheckFile = z.strictObject({
  format: z.literal('wattmesh-member-check'),
  version: z.literal(1),
  root: hash(),
  community: z.strictObject({
    genesisHash: hash(),
    month: z.string().regex(/^\d{4}-\d\d$/),
    fromStep: z.int().min(0),
    netImportWh: energies(),
    netExportWh: energies(),
    poolMicroEurPerKwh: z.array(z.int()),
    isDynamicKey: z.array(z.boolean()),
    /** The announced rates after the caps; only in a month that has some. */
    importLevyMicroEurPerKwh: energies().optional(),
    exportLevyMicroEurPerKwh: energies().optional(),
    sharedRewardMicroEurPerKwh: energies().optional(),
  }),
  own: z.strictObject({
    member: z.string().regex(/^p-\d{4,5}$/),
    /** `k`: shared by the key; `o`: allocated by the grid operator; `e`: an estimate or late reading; `-`: no member. */
    sources: z.string().regex(/^[koe-]*$/),
    importWh: energies(),
    exportWh: energies(),
    receivedWh: energies(),
    suppliedWh: energies(),
    /** Provisional minus final cost on the ledger, that final cost, and the cost with no community. */
    differenceNanoEur: nanoEur(),
    costNanoEur: nanoEur(),
    standAloneNanoEur: nanoEur(),
  }),
  /** The position of `own` among the members, and the sibling hashes from its leaf upwards. */
  index: z.int().min(0),
  proof: z.array(hash()).max(32),
  /** The saving on the member's invoice, after its fee and VAT. The root does not cover it. */
  invoicedSavingNanoEur: nanoEur().optional(),
});
export type MemberCheck = z.infer<typeof CheckFile>;

/** Throws BILLING_FILE. */
export function parseCheck(text: string, path: string): MemberCheck {
  try {
    const check = CheckFile.parse(JSON.parse(text));
    const lists = [...Object.values(check.community), ...Object.values(check.own)].filter(Array.isArray);
    if (lists.some(({ length }) => length !== check.own.sources.length))
      throw new Error('lists of different lengths');
    return check;
  } catch (cause) {
    throw billingError(
      'BILLING_FILE',
      `${path} is not a member's check file, or is damaged`,
      'ask the operator for your file from billing/final/MONTH, such as p-0003.json',
      cause,
    );
  }
}

/** The schema fixes the order of keys. */
const leafOf = (content: object): string => sha256(`leaf/${JSON.stringify(content)}`);
const parentOf = (left: string, right: string): string => sha256(`node/${left}${right}`);
const EMPTY = '0'.repeat(64);

function ownPart(member: FinalMember): MemberCheck['own'] {
  const { readings, totals } = member;
  const sources = readings.map((reading) => {
    if (reading === undefined) return '-';
    if ((reading.gap?.metering ?? 'exact') !== 'exact') return 'e';
    return reading.allocation ? 'o' : 'k';
  });
  return {
    member: accountName(member.member),
    sources: sources.join(''),
    importWh: readings.map((reading) => reading?.importWh ?? 0),
    exportWh: readings.map((reading) => reading?.exportWh ?? 0),
    receivedWh: member.receivedWh,
    suppliedWh: member.suppliedWh,
    differenceNanoEur: String(member.differenceNanoEur),
    costNanoEur: String(owedNanoEur(totals, 'community')),
    standAloneNanoEur: String(totals.standAloneNanoEur),
  };
}

function ratesOf(steps: FinalSettlement['steps']): Partial<Record<keyof IncentiveRates, number[]>> {
  if (!steps.some(({ rates }) => rates)) return {};
  return Object.fromEntries(
    RATE_FIELDS.map((field) => [field, steps.map(({ rates }) => rates?.[field] ?? 0)]),
  );
}

/** The root joins the community's leaf with the tree of the members' leaves. */
export function commitTo({ period, fromStep }: ChainMonth, { members, steps }: FinalSettlement) {
  const community: MemberCheck['community'] = {
    genesisHash: period.genesisHash,
    month: period.month,
    fromStep,
    netImportWh: steps.map(({ netImportWh }) => netImportWh),
    netExportWh: steps.map(({ netExportWh }) => netExportWh),
    poolMicroEurPerKwh: steps.map(({ poolMicroEurPerKwh }) => poolMicroEurPerKwh),
    isDynamicKey: steps.map(({ isDynamicKey }) => isDynamicKey),
    ...ratesOf(steps),
  };
  const levels = [members.map((member) => leafOf(ownPart(member)))];
  for (let level = levels[0]!; level.length > 1; level = levels.at(-1)!) {
    const pairs = { length: Math.ceil(level.length / 2) };
    levels.push(Array.from(pairs, (_, i) => parentOf(level[2 * i]!, level[2 * i + 1] ?? EMPTY)));
  }
  const root = parentOf(leafOf(community), levels.at(-1)![0] ?? EMPTY);
  const checkOf = (index: number): MemberCheck => ({
    format: 'wattmesh-member-check',
    version: 1,
    root,
    community,
    own: ownPart(members[index]!),
    index,
    proof: levels.slice(0, -1).map((level, depth) => level[(index >> depth) ^ 1] ?? EMPTY),
  });
  return { root, checkOf };
}

/** The member's monthly saving as a node displays it. */
export function savingOf({ community, own, invoicedSavingNanoEur }: MemberCheck): FinalSaving {
  const { differenceNanoEur, standAloneNanoEur, costNanoEur, sources } = own;
  const savingNanoEur = invoicedSavingNanoEur ?? String(BigInt(standAloneNanoEur) - BigInt(costNanoEur));
  return {
    untilStep: community.fromStep + sources.length,
    differenceNanoEur,
    standAloneNanoEur,
    savingNanoEur,
  };
}

/** Whether the file's content is what its root commits to. */
export function matchesRoot({ root, community, own, index, proof }: MemberCheck): boolean {
  const top = proof.reduce(
    (node, sibling, depth) => ((index >> depth) & 1 ? parentOf(sibling, node) : parentOf(node, sibling)),
    leafOf(own),
  );
  return parentOf(leafOf(community), top) === root;
}

/** Recomputes the member's share of each step. Under the dynamic key it is pro rata, to 1 Wh. */
export function checkShares({ community, own }: MemberCheck) {
  const result = {
    checkedSteps: 0,
    otherKeySteps: 0,
    allocatedSteps: 0,
    estimatedSteps: 0,
    wrongSteps: [] as number[],
  };
  for (const [i, source] of [...own.sources].entries()) {
    const netWh = source === 'k' ? own.importWh[i]! - own.exportWh[i]! : 0;
    const importsWh = community.netImportWh[i]!;
    const exportsWh = community.netExportWh[i]!;
    const isRight = (shareWh: number, ownWh: number, allWh: number): boolean => {
      if (ownWh <= 0) return shareWh === 0;
      if (ownWh > allWh) return false;
      const sharedWh = Math.min(importsWh, exportsWh);
      return community.isDynamicKey[i]
        ? Math.abs(shareWh - (ownWh * sharedWh) / allWh) < 1
        : shareWh <= Math.min(ownWh, sharedWh);
    };
    if (source === 'o') result.allocatedSteps++;
    else if (
      !isRight(own.receivedWh[i]!, netWh, importsWh) ||
      !isRight(own.suppliedWh[i]!, -netWh, exportsWh)
    )
      result.wrongSteps.push(community.fromStep + i);
    else if (source === 'e') result.estimatedSteps++;
    else if (source === 'k') result[community.isDynamicKey[i] ? 'checkedSteps' : 'otherKeySteps']++;
  }
  return result;
}
