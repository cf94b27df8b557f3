/** Makes an added node a member, and a miner, by the transactions that a user would send. */

import { accountFromName } from '../../node/chain/protocol/accounts.ts';
import { rulesOfVersion } from '../../node/chain/protocol/versions.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { ignoreSilence } from '../checks/patient-call.ts';
import { adminCall } from '../launcher/control.ts';
import { updateNode } from '../launcher/members.ts';
import type { Testnet } from '../launcher/state.ts';
import { waitUntil } from './observer.ts';

export interface Joining {
  testnet: Testnet;
  /** The newcomer's node, and the regulator's. */
  name: string;
  regulator: string;
  signal: AbortSignal;
  /** The limit of each wait. */
  limitMs: number;
  /** Receives each command that does what has just been done, without the program's name. */
  onCommand(words: string, node: string): void;
  onWait(awaited: string): void;
}

/**
 * Finds the regulator's node, and checks that it can send the decrees. Throws NODE_UNKNOWN, NODE_NOT_RUNNING,
 * TX_VERSION.
 */
export async function requireRegulator(testnet: Testnet, { miner }: { miner: boolean }): Promise<string> {
  const name = testnet.manifest.nodes.find(({ roles }) => roles.includes('regulator'))?.name;
  if (name === undefined) {
    throw new WattmeshError({
      code: 'NODE_UNKNOWN',
      message: "the regulator's node was removed, so nobody can admit a member",
      remedy: 'create a new testnet',
    });
  }

  const { protocol } = await adminCall(testnet, name)('node_info', {});
  const version = protocol?.activated?.at(-1)?.version ?? testnet.manifest.protocol;
  if (!miner || rulesOfVersion(version).changesAuthorities) return name;

  throw new WattmeshError({
    code: 'TX_VERSION',
    message: `this testnet runs protocol ${version}, whose miners cannot change`,
    remedy: 'use --member instead of --miner, or upgrade the chain (docs/guides/upgrades.md)',
  });
}

/** Waits until `holds` gives true. Throws TESTNET_STALLED, NODE_NOT_RUNNING. */
async function waitFor(joining: Joining, awaited: string, holds: () => Promise<boolean>): Promise<void> {
  const { name, signal, limitMs } = joining;
  const endMs = performance.now() + limitMs;
  joining.onWait(awaited);

  const condition = async () => ({ awaited: (await holds().catch(ignoreSilence)) ? null : awaited });
  const finding = await waitUntil(condition, { signal, givesUp: () => performance.now() > endMs });
  if (finding.awaited === null) return;

  throw new WattmeshError({
    code: 'TESTNET_STALLED',
    message: `gave up waiting for ${awaited} after ${limitMs / 1000} s; ${name} keeps running, and what was sent still counts`,
    remedy: `look for a fault with "wattmesh testnet status", and for the next step with "wattmesh member status --node ${name}"`,
    details: { node: name },
  });
}

/** Waits until the newcomer holds the block that is the regulator's tip now. */
async function awaitSync(joining: Joining): Promise<void> {
  const { testnet, name, regulator } = joining;
  const { height } = await adminCall(testnet, regulator)('chain_getInfo', {});

  await waitFor(joining, `${name} to be in sync`, async () => {
    const call = adminCall(testnet, name);
    const [info, { sync }] = await Promise.all([call('chain_getInfo', {}), call('node_health', {})]);
    return info.height >= height && sync?.state === 'in-sync';
  });
}

/** Registers the node's home, and has it admitted. Returns its member id. Throws TESTNET_STALLED, and any refusal. */
export async function joinAsMember(joining: Joining): Promise<string> {
  const { testnet, name, regulator, onCommand } = joining;
  await awaitSync(joining);

  const { registration } = await adminCall(testnet, name)('member_register', {});
  onCommand('member register', name);
  await waitFor(joining, 'the registration to reach a block', async () => {
    const { items } = await adminCall(testnet, regulator)('regulator_listRegistrations', {});
    return items.some(({ id }) => id === registration);
  });

  await adminCall(testnet, regulator)('regulator_propose', { action: { kind: 'admit', registration } });
  onCommand(`regulator admit ${registration}`, regulator);

  // Until the admission is final, another branch may give the home another number.
  let noted: string | null = null;
  await waitFor(joining, 'the admission to be final', async () => {
    const call = adminCall(testnet, name);
    const { member } = await call('member_status', {});
    if (member !== noted)
      updateNode(testnet, name, { member: member === null ? null : accountFromName(member) });
    noted = member;
    if (member === null) return false;

    const { items } = await call('regulator_listActions', { member, kind: 'admit', limit: 1 });
    return items[0]?.final === true;
  });
  return noted!;
}

/** Decrees a seat for a node that has just joined, and so is in sync. Throws TESTNET_STALLED, and any refusal. */
export async function joinAsMiner(joining: Joining, member: string): Promise<void> {
  const { testnet, name, regulator, onCommand } = joining;

  await adminCall(testnet, regulator)('regulator_propose', { action: { kind: 'changeMiner', add: member } });
  updateNode(testnet, name, { roles: ['miner', 'prosumer'] });
  onCommand(`regulator miner add ${member}`, regulator);

  await waitFor(joining, 'the seat to be in force', async () => {
    const { miners } = await adminCall(testnet, name)('regulator_getAuthorities', {});
    return miners.some((miner) => miner.member === member);
  });
}
