/** `wattmesh billing verify`. */

import { valueNanoEur } from '../../../chain/protocol/units.ts';
import { writeFinalSavings } from '../../../daemon/store/chain/final-savings.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { readActivity } from '../../../outputs/billing/activity.ts';
import { balanceText } from '../../../outputs/billing/cents.ts';
import { readLedger } from '../../../outputs/billing/final/chain-month.ts';
import {
  checkShares,
  type MemberCheck,
  matchesRoot,
  parseCheck,
  savingOf,
} from '../../../outputs/billing/final/member-check.ts';
import { bookedFor } from '../../../outputs/billing/statements/outcome.ts';
import { withKwh } from '../../../outputs/reports/format.ts';
import { fieldLines } from '../../../outputs/reports/terminal/table.ts';
import { MAX_BYTES } from '../../../platform/files/read-file.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { sum } from '../../../platform/util/sums.ts';
import { readText } from '../../document-files.ts';
import type { NodeOptions } from '../../options.ts';
import { printResult } from '../../output.ts';
import type { Target } from '../../target.ts';
import { findBillingNode, noteNoNode } from './source.ts';

type Options = NodeOptions & { file: string; root: string | undefined };

const failed = (
  message: string,
  remedy = 'ask the operator for the file of your latest invoice; if it fails too, dispute the invoice',
): WattmeshError => new WattmeshError({ code: 'BILLING_MISMATCH', message, remedy });

/** Throws BILLING_MISMATCH unless the chain has booked the file's difference. */
async function checkOnChain({ client }: Target, { community, own }: MemberCheck) {
  const period = await client.call('billing_getPeriod', { month: community.month });
  if (period.genesisHash !== community.genesisHash)
    throw failed('the file belongs to another community', 'check the file and --data-dir');
  const span = { fromStep: community.fromStep, untilStep: community.fromStep + own.sources.length };
  const ledger = await readLedger(client, period, own.member);
  const booked = bookedFor(ledger.hashOf, ledger.accounts.get(own.member)!, span);
  if (!booked.equals(own.differenceNanoEur)) {
    throw failed(
      `the file has a difference of ${balanceText(own.differenceNanoEur)}, but the chain has booked ${balanceText(booked.nanoEur)}`,
      'the settlement is not booked yet, or was revised: ask the operator for the latest file',
    );
  }
  const { accounts } = await readActivity(client, { ...span, member: own.member, detail: 'meters' });
  const exact = accounts[0]!.metered.filter(({ isCatchUp }) => !isCatchUp);
  const differences = exact
    .map(({ step, importWh, exportWh }) => ({
      step,
      importWh: own.importWh[step - span.fromStep]! - importWh,
      exportWh: own.exportWh[step - span.fromStep]! - exportWh,
    }))
    .filter(({ importWh, exportWh }) => importWh !== 0 || exportWh !== 0);
  return { bookedNanoEur: String(booked.nanoEur), comparedSteps: exact.length, differences };
}

function totalsOf({ community, own }: MemberCheck) {
  const value = (energiesWh: number[]): string =>
    String(
      energiesWh.reduce((total, wh, i) => total + valueNanoEur(wh, community.poolMicroEurPerKwh[i]!), 0n),
    );
  return {
    importWh: sum(own.importWh),
    exportWh: sum(own.exportWh),
    receivedWh: sum(own.receivedWh),
    suppliedWh: sum(own.suppliedWh),
    receivedNanoEur: value(own.receivedWh),
    suppliedNanoEur: value(own.suppliedWh),
  };
}

function chainLines(chain: Awaited<ReturnType<typeof checkOnChain>> | null): string[] {
  if (chain === null) return ['Not compared with a chain: add --data-dir if you run a node.'];
  const { bookedNanoEur, comparedSteps, differences } = chain;
  const total = (field: 'importWh' | 'exportWh'): string =>
    withKwh(sum(differences.map((entry) => entry[field])));
  return [
    `The chain has booked this settlement's difference of ${balanceText(bookedNanoEur)}.`,
    differences.length === 0
      ? `The readings equal the member's own in all ${comparedSteps} step(s) that have one.`
      : `The readings differ from the member's own in ${differences.length} of ${comparedSteps} step(s): import by ${total('importWh')}, export by ${total('exportWh')}.`,
  ];
}

export async function runVerify(args: Options): Promise<void> {
  const check = parseCheck(readText(args.file, MAX_BYTES.settings), args.file);
  const { root, community, own } = check;
  if (!matchesRoot(check)) throw failed(`the content of ${args.file} does not match its settlement id`);
  if (args.root !== undefined && args.root.replace(/\s/g, '').toLowerCase() !== root)
    throw failed(`the file belongs to settlement ${root}, not to the one given with --root`);
  const { wrongSteps, ...steps } = checkShares(check);
  if (wrongSteps.length > 0)
    throw failed(`the share is wrong in ${wrongSteps.length} step(s), first in step ${wrongSteps[0]}`);
  const node = (args.rpc ?? args['data-dir'] ?? args.node) === undefined ? null : await findBillingNode(args);
  if (node === null) noteNoNode(args);
  const chain = node && (await checkOnChain(node, check));
  if (node?.dataDir)
    writeFinalSavings(dataFolder(node.dataDir).billing, community.month, { [own.member]: savingOf(check) });
  const totals = totalsOf(check);
  printResult(
    args.json,
    { member: own.member, month: community.month, root, ...totals, ...steps, chain },
    () => [
      ...fieldLines([
        ['member', `${own.member}, ${community.month}`],
        ['settlement', `${root}${args.root === undefined ? ' (compare it with your invoice)' : ''}`],
        ['imported', withKwh(totals.importWh)],
        ['exported', withKwh(totals.exportWh)],
        [
          'received',
          `${withKwh(totals.receivedWh)}, worth ${balanceText(totals.receivedNanoEur)} at the pool price`,
        ],
        [
          'supplied',
          `${withKwh(totals.suppliedWh)}, worth ${balanceText(totals.suppliedNanoEur)} at the pool price`,
        ],
      ]),
      `The share is right to 1 Wh in all ${steps.checkedSteps} step(s) under the dynamic key.`,
      ...[
        steps.otherKeySteps > 0 &&
          `${steps.otherKeySteps} step(s) under a static key, or with feed-in above the purchase price, were only checked against their upper limit.`,
        steps.allocatedSteps > 0 &&
          `${steps.allocatedSteps} step(s) were allocated by the grid operator: compare them with its report.`,
        steps.estimatedSteps > 0 &&
          `${steps.estimatedSteps} step(s) hold an estimate or a late reading and share nothing.`,
      ].filter((line) => line !== false),
      ...chainLines(chain),
    ],
  );
}
