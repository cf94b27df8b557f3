/** Implements `testnet open`; loaded on demand. */
import { inspectTestnet } from '../../../../testnet/launcher/inventory.ts';
import { serveStopped } from '../../../../testnet/launcher/open.ts';
import { isRunning, waitForExit } from '../../../../testnet/launcher/processes.ts';
import { startBase } from '../../../../testnet/launcher/start-base.ts';
import { findTestnet } from '../../../../testnet/launcher/state.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { withInterrupt } from '../../interrupt.ts';
import { checkPortOption, type TestnetArguments } from '../../options.ts';
import { printNote, printResult } from '../../output.ts';
import { findNode } from '../../target.ts';

export async function open(
  args: TestnetArguments & { node: string | undefined; port: number | undefined },
): Promise<void> {
  const port = checkPortOption(args.port);

  const testnet = findTestnet(args.dir);
  const { dir } = testnet;
  const announce = (url: string, headline: string): void =>
    printResult(args.json, { url, dir }, () => [headline, `Dashboard: ${url}/live`, `JSON-RPC:  ${url}`]);

  const { state } = inspectTestnet(dir);
  if (state !== 'stopped') {
    const { url } = await findNode({ ...args, dir, rpc: undefined, 'data-dir': undefined, timeout: 0 });
    return announce(url, `The testnet in ${dir} is already ${state}.`);
  }

  await withInterrupt((signal) => {
    const start = { ...startBase(signal), bound: true, onProgress: () => {} };
    return serveStopped(testnet, { node: args.node, port, start, onNote: printNote }, async (served) => {
      announce(
        served.running.url,
        `The testnet in ${dir} as it ended, from node ${served.node.name}; read-only.`,
      );
      printNote(`Try: wattmesh market trades --dir ${shellWord(dir)}    Stop: Ctrl-C`);

      await waitForExit(
        [served.process],
        Number.POSITIVE_INFINITY,
        (one) => !signal.aborted && isRunning(one),
      );
      if (signal.aborted) return;
      throw new WattmeshError({
        code: 'NODE_FAILED',
        message: `the copy of node ${served.node.name} exited`,
        remedy: 'run the command again, or choose another node with --node',
      });
    });
  });
}
