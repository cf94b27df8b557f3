/** Makes an added node a member, and a miner, by the transactions that a user would send. */

import { accountFromName } from '../../node/chain/protocol/accounts.ts';
import { rulesOfVersion } from '../../node/chain/protocol/versions.ts';
import { readFaults } from '../../node/daemon/testnet-support/faults-file.ts';
import { hasManualClock } from '../../node/daemon/testnet-support/paced-file.ts';
import { describeStall } from '../../node/daemon/testnet-support/quorum.ts';
import { askStall } from '../../node/daemon/testnet-support/quorum-facts.ts';
import { areClocksClose } from '../../node/daemon/testnet-support/reach.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { ignoreSilence } from '../checks/patient-call.ts';
import { adminCall } from '../launcher/control.ts';
import { updateNode } from '../launcher/members.ts';
import { runningNodes, type Testnet } from '../launcher/state.ts';
import { waitUntil } from '../setup/wait.ts';
import { describeOutage, hasFullNode, listRunning } from './parts.ts';
import { describeBanSplit, listSides } from './sides.ts';

export interface Joining {
  testnet: Testnet;
  /** The newcomer's node, and the regulator's. */
  name: string;
  regulator: string;
  /** Whether it is to become a miner too. */
  miner: boolean;
  signal: AbortSignal;
  /** The limit of each wait. */
  limitMs: number;
  /** Receives each command that does what has just been done, without the program's name. */
  onCommand(words: string, node: string): void;
  onWait(awaited: string): void;
  /** Receives a fault that the joining cannot get past, with its remedy. */
  onObstacle(text: string): void;
}

/** What the joining waits for, and the commands that would still be missing if it gave up there. */
interface Stage {
  awaited: string;
  remaining: string[];
}

/** Explains why the regulator's node can send nothing; null if it runs. */
function describeAbsence(testnet: Testnet, regulator: string): { message: string; remedy: string } | null {
  if (listRunning(testnet).some(({ name }) => name === regulator)) return null;
  if (!hasFullNode(testnet)) return describeOutage(testnet);

  const isPaused = runningNodes(testnet.dir, testnet.manifest).has(regulator);
  return {
    message: `the regulator's node ${regulator} is ${isPaused ? 'paused' : 'not running'}, so nobody can admit a member`,
    remedy: isPaused
      ? `resume it: wattmesh testnet resume ${regulator}`
      : `start it: wattmesh testnet start ${regulator}`,
  };
}

/** Names the fault that keeps the newcomer from being admitted, and its remedy; null if none is known. */
async function findObstacle({ testnet, name, regulator }: Joining): Promise<string | null> {
  const absence = describeAbsence(testnet, regulator);
  if (absence !== null) return `${absence.message}; ${absence.remedy}`;

  const side = listSides(testnet).find((names) => names.includes(name));
  if (side !== undefined && !side.includes(regulator)) {
    const { [name]: ownMs = 0, [regulator]: otherMs = 0 } = readFaults(testnet.dir).skewsMs;
    if (!areClocksClose(ownMs, otherMs)) {
      const skewed = Math.abs(ownMs) > Math.abs(otherMs) ? name : regulator;
      return `the clock of ${skewed} is skewed; to reset it: wattmesh testnet skew ${skewed} 0`;
    }

    const command = describeBanSplit(testnet)?.command ?? 'wattmesh testnet heal';
    return `the regulator's node ${regulator} is on another side of the split than ${name}; to join them: ${command}`;
  }

  const stall = await askStall(testnet.dir);
  return stall?.isCertain ? describeStall(stall) : null;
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

  const absence = describeAbsence(testnet, name);
  if (absence !== null)
    throw new WattmeshError({ code: 'NODE_NOT_RUNNING', ...absence, details: { node: name } });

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
async function waitFor(
  joining: Joining,
  { awaited, remaining }: Stage,
  holds: () => Promise<boolean>,
): Promise<void> {
  const { name, signal, limitMs } = joining;
  const endMs = performance.now() + limitMs;
  joining.onWait(awaited);

  const condition = async () => ({ awaited: (await holds().catch(ignoreSilence)) ? null : awaited });
  // A manual clock would run on in vain, and nobody has asked for that time.
  const isBlocked = async () => hasManualClock(joining.testnet.dir) && (await findObstacle(joining)) !== null;

  const finding = await waitUntil(condition, {
    signal,
    givesUp: () => performance.now() > endMs || isBlocked(),
  });
  if (finding.awaited === null) return;

  const first = (await findObstacle(joining)) ?? 'look for a fault: wattmesh testnet status';
  const then =
    remaining.length === 0
      ? ['The remaining steps then complete automatically.']
      : ['Then run the remaining commands:', ...remaining.map((command) => `  ${command}`)];
  throw new WattmeshError({
    code: 'TESTNET_STALLED',
    message: `gave up waiting for ${awaited}${performance.now() > endMs ? ` after ${limitMs / 1000} s` : ''}; ${name} keeps running, and the transactions that were sent remain valid`,
    remedy: [first, ...then].join('\n'),
    details: { node: name },
  });
}

/** The commands from the admission on. Capitals stand for what an earlier command will print. */
function listDecrees({ regulator, miner }: Joining, registration: string): string[] {
  const decrees = [`admit ${registration}`, ...(miner ? ['miner add MEMBER'] : [])];
  return decrees.map((words) => `wattmesh regulator ${words} --node ${regulator}`);
}

/** Waits until the newcomer holds the block that is the regulator's tip now. */
async function awaitSync(joining: Joining): Promise<void> {
  const { testnet, name, regulator } = joining;
  const { height } = await adminCall(testnet, regulator)('chain_getInfo', {});

  const remaining = [`wattmesh member register --node ${name}`, ...listDecrees(joining, 'REGISTRATION')];
  await waitFor(joining, { awaited: `${name} to be in sync`, remaining }, async () => {
    const call = adminCall(testnet, name);
    const [info, { sync }] = await Promise.all([call('chain_getInfo', {}), call('node_health', {})]);
    return info.height >= height && sync.state === 'in-sync';
  });
}

/** Registers the node's home, and has it admitted. Returns its member id. Throws TESTNET_STALLED, and any refusal. */
export async function joinAsMember(joining: Joining): Promise<string> {
  const { testnet, name, regulator, onCommand } = joining;
  const obstacle = await findObstacle(joining);
  if (obstacle !== null) joining.onObstacle(obstacle);

  await awaitSync(joining);

  const { registration } = await adminCall(testnet, name)('member_register', {});
  onCommand('member register', name);
  const decrees = listDecrees(joining, registration);
  await waitFor(joining, { awaited: 'the registration to reach a block', remaining: decrees }, async () => {
    const { items } = await adminCall(testnet, regulator)('regulator_listRegistrations', {});
    return items.some(({ id }) => id === registration);
  });

  await adminCall(testnet, regulator)('regulator_propose', { action: { kind: 'admit', registration } });
  onCommand(`regulator admit ${registration}`, regulator);

  // Until the admission is final, another branch may give the home another number.
  let noted: string | null = null;
  await waitFor(joining, { awaited: 'the admission to be final', remaining: decrees.slice(1) }, async () => {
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

  await waitFor(joining, { awaited: 'the new miner to be authorised', remaining: [] }, async () => {
    const { miners } = await adminCall(testnet, name)('regulator_getAuthorities', {});
    return miners.some((miner) => miner.member === member);
  });
}
