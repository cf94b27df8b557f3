/** Implements `wattmesh dev --prosumers`: a testnet with one miner, which ends with the command. */
import { forgetTestnet, registerTestnet } from '../../../../testnet/launcher/locate.ts';
import { isRunning, waitForExit } from '../../../../testnet/launcher/processes.ts';
import { startBase } from '../../../../testnet/launcher/start-base.ts';
import { readNodeProcess } from '../../../../testnet/launcher/state.ts';
import { openTestnet } from '../../../../testnet/launcher/up.ts';
import { ownNetwork } from '../../../../testnet/network/network.ts';
import { describeDevelopment } from '../../../../testnet/setup/description.ts';
import { checkFolder, requireFolder } from '../../../platform/files/folder-watch.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { printNote, printResult } from '../../output.ts';

interface NeighbourOptions {
  preset: string;
  prosumers: number;
  /** 0: any free port. */
  rpcPort: number;
  for: number | undefined;
  json: boolean;
}

/** Throws NODE_FAILED if the miner exits, and the errors of a testnet's start. */
export async function runWithNeighbours(
  dir: string,
  options: NeighbourOptions,
  signal: AbortSignal,
): Promise<void> {
  const { preset, prosumers, rpcPort, for: seconds = Number.POSITIVE_INFINITY } = options;
  const description = { preset, miners: 1, prosumers, seed: undefined };
  const opened = await openTestnet({ ...description, dir, portBase: undefined, rpcPort, fresh: true });
  for (const line of describeDevelopment(opened.testnet.manifest)) printNote(line);

  const start = {
    ...startBase(signal),
    bound: true,
    isPrivate: true,
    onProgress: () => {},
    onNote: printNote,
  };
  const network = ownNetwork(opened.testnet, { start });
  try {
    registerTestnet(dir);
    const nodes = await network.launch(opened);
    const { name, rpc: url, dataDir } = nodes[0]!;
    printResult(options.json, { url, dataDir, dir, nodes }, () => [
      `Dashboard and JSON-RPC: ${url}`,
      `The node mines and trades with ${prosumers} simulated ${prosumers === 1 ? 'neighbour' : 'neighbours'}.`,
    ]);
    printNote(`Try: wattmesh market order buy --kwh 1 --max 0.18 --dir ${shellWord(dir)}    Stop: Ctrl-C`);

    const miner = readNodeProcess(dir, name)!;
    await waitForExit([miner], seconds * 1000, (one) => !signal.aborted && isRunning(one));
    if (signal.aborted || isRunning(miner)) return;

    requireFolder(dir);
    throw new WattmeshError({
      code: 'NODE_FAILED',
      message: 'the mining node exited',
      remedy: 'to keep its log, run the command again with --data-dir',
    });
  } finally {
    // The path of a lost folder may be registered for a new testnet.
    const isOurs = checkFolder(dir) === null;
    await network.close();
    if (isOurs) forgetTestnet(dir);
  }
}
