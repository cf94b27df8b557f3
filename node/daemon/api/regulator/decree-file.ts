/** The file that regulators exchange for co-signing (docs/guides/membership.md). */
import { ByteListType, ContainerType, ListCompositeType, type ValueOf } from '@chainsafe/ssz';
import { decode, encode, kindOf } from '../../../chain/protocol/codec.ts';
import { isDecree } from '../../../chain/protocol/kinds.ts';
import { MAX_PENDING, Transaction } from '../../../chain/protocol/types.ts';
import { fromHex } from '../../../platform/util/bytes.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { rejected } from '../../rpc/errors.ts';

const DecreeFile = new ContainerType({
  /** The transactions to sign, in order. The last is the action; any others keep a policy change in force later. */
  transactions: new ListCompositeType(Transaction, MAX_PENDING),
  /** Partly signed policy transactions that come first. */
  earlier: new ListCompositeType(Transaction, MAX_PENDING),
  /** The hash of the schedule that a policy change assumes; empty if checking the sequence number suffices. */
  basis: new ByteListType(32),
});
export type DecreeFile = ValueOf<typeof DecreeFile>;

/** Marks a file: "WMD1" in hex. A bare transaction starts with the offset 8. */
const PREFIX = '574d4431';
export const NO_BASIS = new Uint8Array();

/** Encodes as hex. A single transaction without dependencies is written bare, a format that every release reads. */
export function encodeDecreeFile(file: DecreeFile): string {
  const { transactions, earlier, basis } = file;
  if (transactions.length === 1 && earlier.length === 0 && basis.length === 0)
    return encode(Transaction, transactions[0]!).toHex();
  return PREFIX + encode(DecreeFile, file).toHex();
}

function parse(hex: string): DecreeFile | null {
  if (!hex.startsWith(PREFIX)) {
    const transaction = decode(Transaction, fromHex(hex)!);
    return transaction && { transactions: [transaction], earlier: [], basis: NO_BASIS };
  }

  const file = decode(DecreeFile, fromHex(hex.slice(PREFIX.length))!);
  if (file === null || file.transactions.length === 0) return null;
  const policies = [...file.earlier, ...(file.transactions.length > 1 ? file.transactions : [])];
  return policies.every(({ body }) => kindOf(body) === 'policy') ? file : null;
}

/** Decodes a file from lower-case hex without `0x`. Throws TX_MALFORMED, COSIGN_KIND. */
export function decodeDecreeFile(hex: string): DecreeFile {
  const file = parse(hex);
  if (file === null) {
    throw rejected(
      { code: 'TX_MALFORMED', message: 'these bytes are not the canonical SSZ encoding of a transaction' },
      "copy the whole line from the other regulator's output",
    );
  }

  const kind = kindOf(actionOf(file).body);
  if (isDecree(kind)) return file;

  throw new WattmeshError({
    code: 'COSIGN_KIND',
    message: `a transaction of kind ${kind} needs no regulator`,
    remedy: 'submit it directly with tx_submit',
  });
}

export const actionOf = ({ transactions }: DecreeFile): Transaction => transactions.at(-1)!;
