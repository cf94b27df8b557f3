/** Decides what a revision does with the direct debits and payouts that it makes wrong. */
import { join } from 'node:path';
import type { Order } from '../../../outputs/billing/books/account.ts';
import { issueFolder, SEPA_FILES } from '../../../outputs/billing/invoices/documents.ts';
import type { IssueRequest } from '../../../outputs/billing/invoices/issue.ts';
import { describeOrder, findWrongOrders } from '../../../outputs/billing/invoices/wrong-orders.ts';
import type { Issue } from '../../../outputs/billing/model/invoice.ts';
import { askYesNo } from '../../ask.ts';
import { printLine } from '../../output.ts';

interface Choice {
  readonly withdrawn: readonly Order[];
  /** About the wrong orders that stand. */
  readonly warnings: string[];
}

function listOrders(dir: string, orders: readonly Order[]): string {
  const fileOf = ({ issue, cents }: Order) =>
    join(issueFolder(dir, issue), SEPA_FILES[cents > 0 ? 'debit' : 'payout']);
  return orders.map((order) => `\n  ${describeOrder(order)}, in ${fileOf(order)}`).join('');
}

/** `mode`: `ask` needs a terminal. */
export async function chooseReplacement(
  request: IssueRequest,
  issue: Issue,
  mode: 'replace' | 'ask' | 'keep',
): Promise<Choice> {
  if (issue.revision === 1) return { withdrawn: [], warnings: [] };

  const { dir } = request.books;
  const { replaceable, raised, past } = findWrongOrders(request, issue);
  const warnings =
    past.length === 0
      ? []
      : [
          `these orders were too high, and their execution day has come. If the bank never got them, run "billing pay" with --not-executed NUMBER for each:${listOrders(dir, past)}`,
        ];
  if (replaceable.length === 0 || mode === 'replace') return { withdrawn: replaceable, warnings };

  const [wrongList, raisedList] = [replaceable.filter((order) => !raised.includes(order)), raised].map(
    (orders) => listOrders(dir, orders),
  );
  if (mode === 'ask') {
    if (wrongList) printLine(`This revision makes these orders wrong:${wrongList}`);
    if (raisedList)
      printLine(
        `This revision adds to these orders. They can stand, or be combined with the new amounts:${raisedList}`,
      );
    const question =
      'Replace them? Say yes only if you have not uploaded them, or have cancelled them at your bank.';
    if (await askYesNo(question)) return { withdrawn: replaceable, warnings };
  }

  const kept = [
    wrongList &&
      `these orders are wrong after the revision, and still stand. Unless your bank has them, add --replace-orders to "billing close --revise", now or in a second run:${wrongList}`,
    raisedList &&
      `the revision only adds to these orders, so they stand, and the rest is ordered separately. Until the revision is issued, --replace-orders can combine both, unless your bank has them:${raisedList}`,
  ];
  return { withdrawn: [], warnings: [...kept.filter((text): text is string => Boolean(text)), ...warnings] };
}
