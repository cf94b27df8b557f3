/** `wattmesh billing reconcile`. */
import { readActivity } from '../../../billing/activity.ts';
import { centsOf, centsText } from '../../../billing/cents.ts';
import type { Register } from '../../../billing/lists.ts';
import { assignMeters, type Direction, type Official } from '../../../billing/official-meters.ts';
import { finalSteps, type Period, spanText } from '../../../billing/period.ts';
import { reconcile } from '../../../billing/reconcile.ts';
import { ProfileReader } from '../../../profiles/reader.ts';
import { periodOf } from '../../../profiles/series.ts';
import { kwhText } from '../../../reports/format.ts';
import { tableLines } from '../../../reports/terminal/table.ts';
import type { RpcClient } from '../../../rpc/client.ts';
import { MAX_LIMIT } from '../../../rpc/schema/common.ts';
import { WattmeshError } from '../../../util/errors.ts';
import { usageError } from '../../../util/usage-error.ts';
import type { NodeOptions } from '../../options.ts';
import { printLine, printNote, printResult } from '../../output.ts';
import { type ProfileReadOptions, profileFlag, profileReadOptions } from '../../profile-options.ts';
import { findNode } from '../../target.ts';
import { propose } from '../regulator/transactions.ts';
import { findRegister } from './register.ts';

type Options = NodeOptions &
  ProfileReadOptions &
  Record<'month' | 'member' | 'register' | 'timeZone' | 'out' | 'after', string | undefined> & {
    files: string[];
    direction: Direction | undefined;
    book: boolean;
  };
type Comparison = ReturnType<typeof reconcile>;

/** Keeps the transaction within its size limit. */
const MAX_CORRECTIONS = 500;

/** The final steps that the export spans, within the month if one was asked for. */
function rangeOf(period: Period, meters: readonly Official[], isMonth: boolean) {
  const spans = meters.flatMap((official) => Object.values(official).map(periodOf));
  const stepAt = (ms: number) => (ms - period.calendarStartMs) / period.stepMs;
  const exported = {
    fromStep: Math.floor(stepAt(Math.min(...spans.map(({ startMs }) => startMs)))),
    untilStep: Math.ceil(stepAt(Math.max(...spans.map(({ endMs }) => endMs)))),
  };
  const billed = finalSteps(isMonth ? period : { ...period, fromStep: 0 });
  const fromStep = Math.max(exported.fromStep, billed.fromStep);
  const untilStep = Math.min(exported.untilStep, billed.untilStep);
  if (fromStep < untilStep) return isMonth ? billed : { fromStep, untilStep };
  throw usageError(
    `the export covers ${spanText(period, exported)}, but the billed period is ${spanText(period, billed)}`,
    'use an export of that period',
  );
}

function skipNotices({ member, skippedSteps: { noReading, notInExport, corrected } }: Comparison): string[] {
  const reasons = [
    notInExport && `${notInExport} not measured in the export`,
    noReading && `${noReading} without a protocol 6 reading in this period`,
    corrected &&
      `${corrected} corrected earlier from a longer export or another direction (give those files too)`,
  ].filter(Boolean);
  return reasons.length === 0 ? [] : [`${member}: steps not compared: ${reasons.join('; ')}`];
}

function comparisonLines(members: readonly Comparison[], register: Register): string[] {
  const energy = (side: Comparison['import']) =>
    side ? [kwhText(side.billedWh), kwhText(side.officialWh)] : ['-', '-'];
  const open = ({ corrections }: Comparison) =>
    corrections.reduce(
      (sum, { kind, amountNanoEur }) =>
        sum + BigInt(amountNanoEur) * (kind === 'correction-credit' ? 1n : -1n),
      0n,
    );
  return tableLines(
    ['MEMBER', 'NAME', '>STEPS', '>IMPORT', '>OFFICIAL', '>EXPORT', '>OFFICIAL', '>BOOKED', '>TO BOOK'],
    members.map((row) => [
      row.member,
      register.get(row.member)?.name ?? '',
      String(row.comparedSteps),
      ...energy(row.import),
      ...energy(row.export),
      centsText(centsOf(row.bookedNanoEur)),
      centsText(centsOf(open(row))),
    ]),
  );
}

/** A correction in the mempool is not among those that the comparison deducts. */
async function requireNoPendingPostings(client: RpcClient): Promise<void> {
  const { items } = await client.call('tx_getPending', { limit: MAX_LIMIT });
  if (!items.some(({ kind }) => kind === 'post')) return;
  throw new WattmeshError({
    code: 'BILLING_PENDING',
    message: 'earlier postings are waiting for a block; nothing was booked',
    remedy: 'repeat the command after the next block',
  });
}

export async function runReconcile(args: Options): Promise<void> {
  if (args.out !== undefined && !args.book)
    throw usageError('--out needs --book', 'use --json to save the differences');
  const { client, dataDir } = await findNode(args);
  const register = findRegister(args.register, dataDir);
  const period = await client.call('billing_getPeriod', { month: args.month });
  const member = args.member && (await client.call('prosumer_get', { id: args.member })).id;
  const reader = new ProfileReader({ timeZone: period.timeZone, optionName: profileFlag });
  const read = reader.meters({ file: args.files, timeZone: args.timeZone, ...profileReadOptions(args) });
  const { byMember, notices } = assignMeters(read.meters, register, { member, direction: args.direction });
  const range = rangeOf(period, [...byMember.values()], args.month !== undefined);
  if (args.book) await requireNoPendingPostings(client);
  // The step before shows where a gap at the start of the range began.
  const fromStep = Math.max(0, range.fromStep - 1);
  const { accounts } = await readActivity(client, { ...range, fromStep, member, detail: 'meters' });
  const members = [...byMember.keys()].sort().map((id) => {
    const account = accounts.find((entry) => entry.member === id);
    if (account === undefined)
      throw usageError(`${id} is not a member of this community`, 'correct the register or the export');
    return reconcile({ ...period, ...range }, account, byMember.get(id)!);
  });
  for (const notice of [...read.notices, ...notices, ...members.flatMap(skipNotices)])
    printNote(`warning: ${notice}`);

  const entries = members.flatMap(({ corrections }) => corrections);
  const { currency, timeZone } = period;
  const lines = [
    `${spanText(period, range)} (${timeZone}), in kWh and ${currency}; credits to members are positive`,
    ...comparisonLines(members, register),
  ];
  if (!args.book || entries.length === 0) {
    const verdict =
      entries.length === 0
        ? 'Nothing to book.'
        : `To approve ${entries.length} correction(s), repeat with --book.`;
    return printResult(args.json, { ...range, currency, members }, () => [...lines, verdict]);
  }
  if (!args.json) lines.forEach(printLine);
  await propose(args, { kind: 'post', entries: entries.slice(0, MAX_CORRECTIONS) });
  if (entries.length > MAX_CORRECTIONS) {
    printNote(
      `warning: ${entries.length - MAX_CORRECTIONS} corrections remain; repeat the command once these are booked`,
    );
  }
}
