/** Finds the local register and puts its names on bills. */
import { existsSync } from 'node:fs';
import { displayName, type HomeNames } from '../../../chain/protocol/home-names.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import {
  describeUnreadRegister,
  parseRegister,
  type Register,
  readList,
} from '../../../outputs/billing/lists.ts';
import type { BilledMonth } from '../../../outputs/billing/statements/bills.ts';
import { printWarning } from '../../output.ts';

function readRegister(path: string): Register {
  return readList(path, (grid) => {
    const register = parseRegister(grid);
    for (const text of describeUnreadRegister(grid)) printWarning(`${path}: ${text}`);
    return register;
  });
}

/** Empty if no file is given and the node has none. Throws BILLING_FILE. */
export function findRegister(given: string | undefined, dataDir: string | null): Register {
  if (given !== undefined) return readRegister(given);
  const own = dataDir === null ? null : dataFolder(dataDir).register;
  return own !== null && existsSync(own) ? readRegister(own) : new Map();
}

export function withNames(billed: BilledMonth, register: Register, homes: readonly HomeNames[]): BilledMonth {
  const bills = billed.bills.map((bill) => {
    const { name, address } = register.get(bill.member) ?? bill;
    const shown = displayName(homes, bill.member);
    return { ...bill, name, address, ...(shown !== bill.member && { displayName: shown }) };
  });
  const unnamed = bills.filter(({ name }) => name === '').map(({ member }) => member);
  if (unnamed.length > 0)
    printWarning(`the register (register.csv or --register) has no name for ${unnamed.join(', ')}`);
  return { ...billed, bills };
}
