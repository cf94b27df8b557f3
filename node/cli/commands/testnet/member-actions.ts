/** Implements `testnet add` and `testnet rm`; loaded on demand. */

import { requireNode } from '../../../../testnet/launcher/locate.ts';
import { addNode, removeNode } from '../../../../testnet/launcher/members.ts';
import { requireSupervisorIfPaced } from '../../../../testnet/launcher/paced-mark.ts';
import { findTestnet, type Testnet } from '../../../../testnet/launcher/state.ts';
import { forgetFaults, joinSide } from '../../../../testnet/network/faults.ts';
import {
  type Joining,
  joinAsMember,
  joinAsMiner,
  requireRegulator,
} from '../../../../testnet/network/join.ts';
import { askTips } from '../../../../testnet/network/observer.ts';
import { listRunning } from '../../../../testnet/network/parts.ts';
import { beginAction } from '../../../../testnet/network/recorder.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { callOf } from '../../../daemon/rpc/client-pool.ts';
import type { ManifestNode } from '../../../inputs/community/manifest.ts';
import { ignoreCodes } from '../../../platform/util/errors.ts';
import { printWithEffect } from '../../finality-stall.ts';
import { checkCount, type TestnetArguments } from '../../options.ts';
import { printLine, printNote, printResult, printWarning } from '../../output.ts';
import { formatSelection } from '../../selection.ts';
import { withNetwork } from './actions.ts';
import { awaitCatchUp, withTime } from './manual-time.ts';
import { watchDashboard } from './other-dashboard.ts';

interface AddArguments extends TestnetArguments {
  member: boolean;
  miner: boolean;
  waitSeconds: number | undefined;
}

const DEFAULT_WAIT_SECONDS = 300;

/** Runs the transactions of a joining home, and prints their commands. */
function join(
  given: Pick<Joining, 'testnet' | 'name' | 'regulator' | 'limitMs'>,
  { miner, json }: AddArguments,
) {
  const commands: string[] = [];
  const onCommand = (words: string, node: string): void => {
    const command = `wattmesh ${words} --node ${node}${formatSelection('testnet')}`;
    commands.push(command);
    (json ? printNote : printLine)(`Sent: ${command}`);
  };

  return withTime(given.testnet, async (time, signal) => {
    const joining: Joining = {
      ...given,
      miner,
      signal,
      onCommand,
      onWait: (awaited) => printNote(`Waiting for ${awaited}`),
      onObstacle: printWarning,
    };
    return time.hurry(async () => {
      const member = await joinAsMember(joining);
      if (miner) await joinAsMiner(joining, member);
      return { member, miner, commands };
    });
  });
}

export async function add(args: AddArguments): Promise<void> {
  const limitMs = 1000 * (checkCount(args.waitSeconds, '--wait-seconds') ?? DEFAULT_WAIT_SECONDS);
  const found = findTestnet(args.dir);
  requireSupervisorIfPaced(found.dir);
  const regulator = args.member || args.miner ? await requireRegulator(found, args) : null;

  const { testnet, node } = await addNode(found, { hasHome: regulator !== null });
  const { name } = node;
  // The first node is one of the newcomer's seeds.
  const host = testnet.manifest.nodes[0]!.name;
  const side = (await joinSide(testnet, name, host)) ? ` ${host}'s side of the partition` : '';

  const rpc = await withNetwork(testnet, ({ faults }) => faults.start(name));
  await awaitCatchUp(testnet, [name]);

  const started = `${name} has joined${side}; JSON-RPC: ${rpc}`;
  if (regulator === null) return printResult(args.json, { name, rpc }, () => [started]);

  (args.json ? printNote : printLine)(started);
  const joined = await join({ testnet, name, regulator, limitMs }, args);

  const { pvWp, batteryWh } = node.home!;
  const panels = pvWp === 0 ? 'no panels' : `${pvWp / 1000} kWp of panels`;
  const battery = batteryWh === 0 ? 'no battery' : `a ${batteryWh / 1000} kWh battery`;
  printResult(args.json, { name, rpc, ...joined }, () => [
    `${name} is member ${joined.member}${args.miner ? ' and a miner' : ''}, with ${panels} and ${battery}.`,
  ]);
}

/** Says what a node's member keeps on the chain without it. With no other full node running, the manifest decides. */
async function listRemains(testnet: Testnet, { member, roles }: ManifestNode): Promise<string[]> {
  if (member === null) return [];

  const id = accountName(member);
  const [tip] = await askTips(listRunning(testnet).filter(({ isLight }) => !isLight));
  const known =
    tip &&
    (await callOf(tip)('prosumer_get', { id }).catch(
      ignoreCodes('PROSUMER_NOT_FOUND', 'NODE_UNREACHABLE', 'RPC_TIMEOUT'),
    ));
  const { miner = roles.includes('miner'), status = 'active' } = known ?? {};

  const regulator = testnet.manifest.nodes.find((node) => node.roles.includes('regulator'));
  const replace = regulator
    ? `; to replace it: wattmesh regulator miner replace ${id} MEMBER --node ${regulator.name}`
    : '';
  // The member may have sent a departure that is not yet mined, or not yet due.
  const isMember = status !== 'left' && status !== 'expelled' && roles.includes('prosumer');
  return [
    ...(isMember
      ? [`removing a node does not end its membership; until ${id} has left, its readings are estimated`]
      : []),
    ...(miner
      ? [`${id} remains an authorised miner, and still counts towards the quorum for finality${replace}`]
      : []),
  ];
}

export async function rm({ json, ...args }: TestnetArguments & { name: string }): Promise<void> {
  const testnet = findTestnet(args.dir);
  const node = requireNode(testnet, args.name);
  const findDashboard = watchDashboard(testnet);
  const record = await beginAction({ testnet, start: { onNote: printWarning } });
  const rest = await removeNode(testnet, node.name);
  forgetFaults(testnet.dir, node.name);
  record({ kind: 'remove', nodes: [node.name], text: 'removed' });

  const { fields, lines } = await findDashboard();
  await printWithEffect(rest, json, { removed: node.name, ...fields }, () => [
    `Removed ${node.name} and its data`,
    ...lines,
  ]);
  for (const text of await listRemains(rest, node)) printWarning(text);
}
