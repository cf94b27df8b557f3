/** The register of names and lists of payments. */
import { parsePayments, parseRegister } from '../../../node/billing/lists.ts';
import { csvGrid } from '../../../node/tables/csv.ts';
import { TableError } from '../../../node/tables/table.ts';
import { bytesOfTexts, promise, type Target } from '../interface.ts';

const TEXTS = [
  'member,name,meter,amount,reference\np-0001,"A, B",1+2,12.50,x\n2,C,,-3,y\n',
  'member;name;amountDue;number;kind\n1;A;1.250,00;x;payout\n',
  'member,name\nfund,A\n',
];

function run(input: Uint8Array): string {
  try {
    const grid = csvGrid(new TextDecoder().decode(input), 'UTF-8');
    for (const id of parseRegister(grid).keys()) promise(/^p-\d+$/.test(id), 'a name has no member');
    for (const { amountNanoEur } of parsePayments(grid)) {
      promise(/^[1-9]\d*0{7}$/.test(amountNanoEur), 'an amount is not a positive number of cents');
    }
    return 'read';
  } catch (error) {
    if (error instanceof TableError) return 'refused';
    throw error;
  }
}

export const billingTargets: readonly Target[] = [
  {
    name: 'billing-lists',
    about: 'registers and payment lists: refused, or read as members and whole cents',
    maxBytes: 2048,
    briefRuns: 300,
    mustReach: ['read', 'refused'],
    open: () => ({ seeds: bytesOfTexts(TEXTS), words: bytesOfTexts(['-', ',', '"', 'e9', 'deposit']), run }),
  },
];
