/** Lets a command that changes a testnet say at once if finality has stopped. */
import type { FinalityStall } from '../daemon/rpc/schema/lab.ts';
import { describeStall } from '../daemon/testnet-support/quorum.ts';
import { askStall } from '../daemon/testnet-support/quorum-facts.ts';
import { WattmeshError } from '../platform/util/errors.ts';
import { printResult, printWarning } from './output.ts';

/** What a result gains while finality has stopped: a JSON field and a line. */
export async function askEffect(
  dir: string,
): Promise<{ fields: { finalityStall?: FinalityStall }; lines: string[] }> {
  try {
    const finalityStall = await askStall(dir);
    if (finalityStall === null) return { fields: {}, lines: [] };

    return { fields: { finalityStall }, lines: [describeStall(finalityStall)] };
  } catch (error) {
    // The command has already done its work, and must not fail for this.
    if (!(error instanceof WattmeshError)) throw error;
    printWarning(`the effect on finality is unknown: ${error.message}`);
    return { fields: {}, lines: [] };
  }
}

/** Like `printResult`, with the effect on the testnet in `dir`. */
export async function printWithEffect(
  { dir }: { dir: string },
  json: boolean,
  value: object,
  lines: () => readonly string[],
): Promise<void> {
  const effect = await askEffect(dir);
  printResult(json, { ...value, ...effect.fields }, () => [...lines(), ...effect.lines]);
}
