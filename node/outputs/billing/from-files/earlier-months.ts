/** Guards the months of earlier calculations, whose files this release may read otherwise than they were billed. */
import { isDeepStrictEqual } from 'node:util';
import { accountKey } from '../../../inputs/community/file/billing-schema.ts';
import type { CommunityFile } from '../../../inputs/community/file/schema.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { addMonths } from '../../../platform/util/time.ts';
import { listIssues } from '../books/journal.ts';
import { describeEnergyChange } from '../energy-change.ts';
import { isUnchanged } from '../invoices/content.ts';
import { findLatestInvoices, type IssueRequest, prepareIssue } from '../invoices/issue.ts';
import { type Invoice, isCancellation } from '../model/invoice.ts';
import type { Energy, MonthData, PeriodTotals } from '../model/totals.ts';
import { type BilledMember, type BilledMonth, missingLines } from './checks.ts';
import { clipToDays } from './members.ts';
import type { Estimate } from './readings.ts';

/** Calculates the month again, with the command's own estimate unless another is given. */
type ReadTotals = (request: IssueRequest, estimate?: Estimate) => PeriodTotals;

/** By account. */
type Billed = ReadonlyMap<string, Invoice>;

/** Above any meter, so that no power is too high. */
const LARGEST_CONNECTION_KW = 100_000;

/** For a calculation that is only compared with the one that was asked for. Undefined if the files allow no result. */
export function tryReading<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof WattmeshError) return undefined;
    throw error;
  }
}

const hasSameFlows = (billed: Energy, now: Energy): boolean =>
  billed.importWh === now.importWh && billed.exportWh === now.exportWh;

const withFile = (request: IssueRequest, keys: Partial<CommunityFile>): IssueRequest => ({
  ...request,
  source: { ...request.source, file: { ...request.source.file, ...keys } },
});

/** Takes back what the operator asks the revision to change: the terms, the members' days and the incentive. */
function restoreRequest(request: IssueRequest, month: string, billed: Billed): IssueRequest {
  const { members, billing } = request.source.file;

  const restored = members.map((member) => {
    const invoice = billed.get(accountKey(member));
    return invoice !== undefined && !isCancellation(invoice)
      ? { ...member, joined: invoice.from, left: invoice.to }
      : { ...member, joined: `${addMonths(month, 1)}-01`, left: undefined };
  });
  const unpaid = billing?.incentive && {
    billing: { ...billing, incentive: { ...billing.incentive, paid: {} } },
  };
  return withFile({ ...request, reprice: false }, { members: restored, ...unpaid });
}

/** Whether no amount depends on the difference between `totals` and the readings and prices that were billed. */
function hasBilledAmounts(request: IssueRequest, totals: PeriodTotals, billed: Billed): boolean {
  return prepareIssue(request, totals).issue.invoices.every((invoice) => {
    const earlier = billed.get(invoice.account);
    return earlier !== undefined && isUnchanged(earlier, invoice);
  });
}

/** New terms can put a price on energy whose difference cost nothing before. */
function pricesNewEnergy(request: IssueRequest, totals: PeriodTotals, billed: Billed): boolean {
  const listPriced = ({ lines }: Invoice) => lines.filter((line) => line.netCents !== 0 && line.energyWh);

  return prepareIssue(request, totals).issue.invoices.some((invoice) => {
    const earlier = billed.get(invoice.account);
    if (earlier === undefined || describeEnergyChange(earlier, invoice) === undefined) return false;
    return listPriced(invoice).some(({ kind }) => !listPriced(earlier).some((line) => line.kind === kind));
  });
}

/** By member's name, the first setting with which its import and export are those of its invoice. */
function findRestoringSettings(
  request: IssueRequest,
  totals: PeriodTotals,
  billed: Billed,
  read: ReadTotals,
): Map<string, string> {
  const { members, fileChoices = [] } = request.source.file;
  const connected = members.map((member) => ({ ...member, connectionKw: LARGEST_CONNECTION_KW }));
  const unchecked = [...fileChoices, { files: '*', checkTotals: false }];
  const settings = {
    'its "connectionKw"': () => read(withFile(request, { members: connected })),
    '--estimate zero': () => read(request, 'zero'),
    '--estimate similar-days': () => read(request, 'similar-days'),
    '"checkTotals": false for its file in "fileChoices"': () =>
      read(withFile(request, { fileChoices: unchecked })),
  };

  const isRestored = (own: PeriodTotals | undefined, name: string) => {
    const invoice = billed.get(accountKey(members.find((member) => member.name === name)!));
    const member = own?.members.find((other) => other.name === name);
    return invoice !== undefined && member !== undefined && hasSameFlows(invoice, member);
  };
  const changed = totals.members.map(({ name }) => name).filter((name) => !isRestored(totals, name));

  const found = new Map<string, string>();
  for (const [setting, readWith] of Object.entries(settings)) {
    const open = changed.filter((name) => !found.has(name));
    const tried = open.length === 0 ? undefined : tryReading(readWith);
    for (const name of open) if (isRestored(tried, name)) found.set(name, setting);
  }
  return found;
}

/** Undefined if the revision finds the billed readings and prices again, or no amount depends on the difference. */
export function findChange(request: IssueRequest, data: MonthData, read: ReadTotals): MonthData['stop'] {
  const { month, root, calculation } = data.totals;
  const closedRoot = listIssues(request.books, month).at(-1)!.root;
  if (root === closedRoot) return undefined;

  // --update may name a meter that was billed wrongly, or one that this release only calls by another id.
  const billed = findLatestInvoices(request.books, month);
  const restored = restoreRequest(request, month, billed);
  let compared = { request, totals: data.totals };
  for (const own of restored.update?.length ? [{ ...restored, update: [] }, restored] : [restored]) {
    const totals = tryReading(() => read(own));
    if (totals === undefined) continue;
    if (totals.root === closedRoot) return undefined;

    const pricesNew = () => request.reprice && pricesNewEnergy(request, data.totals, billed);
    if (hasBilledAmounts(own, totals, billed) && !pricesNew()) return undefined;
    compared = { request: own, totals };
  }

  const settings = findRestoringSettings(compared.request, compared.totals, billed, read);
  const accounts = new Map(request.source.file.members.map((member) => [member.name, accountKey(member)]));
  const changes = compared.totals.members.flatMap((own) => {
    const invoice = billed.get(accounts.get(own.name)!);
    const change = invoice && describeEnergyChange(invoice, own);
    if (change === undefined) return [];

    const setting = settings.get(own.name);
    return `"${own.name}": ${change}${setting === undefined ? '' : `. The billed energy returns with ${setting}`}`;
  });
  const lines =
    changes.length > 0 ? changes : ['No total differs, but the times of the readings or the prices do.'];

  return {
    message: `the files no longer give the amounts of ${month}, which an earlier release closed with calculation ${calculation}`,
    remedy: [
      ...[...lines, ...data.errors, ...data.missing].map((line) => `  ${line}`),
      'If the billed energy was right, restore it. To accept the change, add --recalculate.',
    ].join('\n'),
  };
}

/**
 * What only warns once `findChange` has found nothing: the faults of days that were billed already, and gaps where an
 * earlier release read zeros.
 */
export function listExcused({ members, timeZone }: BilledMonth, totals: PeriodTotals): string[] {
  return members.flatMap((member, i) => {
    const { kept, span, faults } = member;
    if (kept === undefined || isCancellation(kept)) return [];
    if (!isDeepStrictEqual(clipToDays(span, kept, timeZone), span)) return [];

    const hadZeros = kept.estimate === null && hasSameFlows(kept, totals.members[i]!);
    return hadZeros ? [...faults, ...missingLines([member], timeZone)] : faults;
  });
}

/** An estimate would bill nothing for a meter that this release calls by another id. */
export function listLostMeters(members: readonly BilledMember[], totals: PeriodTotals): string[] {
  return members.flatMap(({ entry, kept, flows, formatUpdate }, i) =>
    kept && !hasSameFlows(kept, totals.members[i]!) && flows.some(({ series }) => series === undefined)
      ? `"${entry.name}": no download has a meter that ${kept.number} billed, and another download is not billed. If that is its own, set that id as "meter", and add ${formatUpdate()}. Otherwise add its download, or move the other out of the folder`
      : [],
  );
}
