/** What a test states about its world. Meters, oracles and members' nodes then bring it to the chain. */
import * as z from 'zod';
import { MAX_WHOLESALE_MICRO_EUR_PER_KWH } from '../../node/chain/market/observations.ts';
import { connectionLimitWh, openSteps, stepAt } from '../../node/chain/market/windows.ts';
import { accountName } from '../../node/chain/protocol/accounts.ts';
import type { Genesis } from '../../node/chain/protocol/types.ts';
import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import { buildGenesis } from '../../node/inputs/community/genesis.ts';
import type { ManifestNode } from '../../node/inputs/community/manifest.ts';
import { writeManifest } from '../../node/inputs/community/manifest-file.ts';
import type { Stated } from '../../node/inputs/community/stated.ts';
import type { WattmeshError } from '../../node/platform/util/errors.ts';
import { usageError } from '../../node/platform/util/usage-error.ts';
import { requireNode } from '../launcher/locate.ts';
import { askFullTips } from '../network/clock/advance.ts';
import { type Network, reloadTestnet } from '../network/network.ts';
import { listSides } from '../network/sides.ts';
import { parseArgument } from './handle.ts';
import type { ScenarioNet, Testnet } from './interface.ts';

type World = Pick<Testnet, 'setMeter' | 'setPrice' | 'contract'>;

const Energy = z.strictObject({ importWh: z.int().min(0).default(0), exportWh: z.int().min(0).default(0) });
const Price = z.strictObject({
  microEurPerKwh: z.int().min(-MAX_WHOLESALE_MICRO_EUR_PER_KWH).max(MAX_WHOLESALE_MICRO_EUR_PER_KWH),
});
const Terms = z.strictObject({
  seller: z.string(),
  buyer: z.string(),
  energyWh: z.uint32().min(1),
  priceMicroEurPerKwh: z.int32(),
  step: z.uint32().optional(),
});

interface Context {
  network: Network;
  net: ScenarioNet;
  genesis: Genesis;
  /** The contracts that were submitted. While the clock stands, gossip does not bring them to the drafter. */
  submitted: { step: number; draft: { transaction: string } }[];
}

/** A chain time that no process has passed when it next looks at the manifest. Real time runs on meanwhile. */
function findHorizonMs({ network: { clock }, genesis }: Context): number {
  return clock.pacer?.latestMs() ?? clock.nowMs() + genesis.params.spacingMs;
}

const findNextStep = (context: Context): number =>
  Math.max(0, stepAt(context.genesis, findHorizonMs(context)) + 1);

function addStated({ network: { testnet } }: Context, { meters = [], prices = [] }: Partial<Stated>): void {
  const { manifest } = reloadTestnet(testnet);
  const stated = {
    meters: [...(manifest.stated?.meters ?? []), ...meters],
    prices: [...(manifest.stated?.prices ?? []), ...prices],
  };

  writeManifest(testnet.dir, { ...manifest, stated });
  testnet.manifest = { ...testnet.manifest, stated };
}

/** Finds the node of a home. Throws NODE_UNKNOWN, and USAGE for a node that only mines. */
function requireHome({ network, net }: Context, name: string): ManifestNode & { member: number } {
  const node = requireNode(network.testnet, net.node(name).name);
  if (node.member !== null && node.roles.includes('prosumer')) return { ...node, member: node.member };

  throw usageError(`${name} only mines and has no household`, 'name a member with a grid connection');
}

/** Reads a member's current connection limit, or that of the genesis while no full node runs. */
async function askConnectionW({ network, genesis }: Context, member: number): Promise<number> {
  const [leader] = await askFullTips(network);
  if (leader === undefined) return genesis.members[member]!.connectionW;
  return (await callOf(leader)('prosumer_get', { id: accountName(member) })).connectionW;
}

async function setMeter(context: Context, name: string, given: unknown): ReturnType<World['setMeter']> {
  const { member, joined } = requireHome(context, name);
  if (joined)
    throw usageError(`${name} joined later, and simulates its own meter`, 'name a home of the genesis');

  const energy = parseArgument(Energy, given, "setMeter('n02', { importWh: 1000, exportWh: 0 })");

  // The node would drop such readings as implausible, and the chain would bill an estimate.
  const connectionW = await askConnectionW(context, member);
  const limitWh = connectionLimitWh(context.genesis, connectionW);
  const mostWh = Math.max(energy.importWh, energy.exportWh);
  if (mostWh > limitWh) {
    throw usageError(
      `cannot set ${mostWh} Wh for ${name}: its connection of ${connectionW} W carries ${limitWh} Wh in a step`,
      "set less, or raise the member's connectionKw in the community",
    );
  }

  const step = findNextStep(context);
  addStated(context, { meters: [{ fromStep: step, member, ...energy }] });
  return { step };
}

async function setPrice(context: Context, given: unknown): ReturnType<World['setPrice']> {
  const { network, genesis } = context;
  const price = parseArgument(Price, given, 'setPrice({ microEurPerKwh: 90_000 })');
  if (genesis.oracles.length < 2) {
    throw usageError('one oracle cannot change the wholesale price', 'start a new testnet, not a saved one');
  }

  // An oracle reports a step once its order window opens on the market clock. Chain time bounds the clocks not asked.
  const tips = await askFullTips(network);
  const fullNodes = network.testnet.manifest.nodes.filter(({ roles }) => !roles.includes('light'));
  const isKnown = network.clock.pacer !== undefined && tips.length === fullNodes.length;
  const clockMs = Math.max(
    isKnown ? 0 : findHorizonMs(context),
    ...tips.map(({ info }) => info.marketClockMs),
  );

  const step = openSteps(genesis, clockMs).end;
  addStated(context, { prices: [{ fromStep: step, ...price }] });
  return { step };
}

/** The first full node that the seller reaches. */
async function chooseDrafter({ network }: Context, seller: string): Promise<string> {
  const running = (await askFullTips(network)).map(({ name }) => name);
  const side = listSides(network.testnet).find((names) => names.includes(seller)) ?? [];
  const [drafter] = running.filter((name) => side.includes(name)).sort();
  if (drafter !== undefined) return drafter;

  throw usageError(
    `${seller} reaches no running full node`,
    'first undo the fault with start, resume or heal',
  );
}

async function contract(context: Context, given: unknown): ReturnType<World['contract']> {
  const { net } = context;
  const example = "contract({ seller: 'n02', buyer: 'n03', energyWh: 400, priceMicroEurPerKwh: 180_000 })";
  const { step = findNextStep(context), ...terms } = parseArgument(Terms, given, example);
  const seller = requireHome(context, terms.seller);
  const buyer = requireHome(context, terms.buyer);

  // The market clock lags, so the node would still accept a contract that no later block can hold.
  if (step < findNextStep(context)) {
    throw usageError(`step ${step} has begun`, `omit step, or use ${findNextStep(context)} or later`);
  }

  // A party that is down is the clearer cause.
  for (const { name } of [seller, buyer]) await net.node(name).call('node_info');
  const drafter = await chooseDrafter(context, seller.name);

  context.submitted = context.submitted.filter((each) => each.step >= findNextStep(context));
  const pending = context.submitted.map(({ draft }) => draft);

  const parties = { seller: accountName(seller.member), buyer: accountName(buyer.member) };
  let draft = await net
    .node(drafter)
    .call('dev_draftContract', { ...terms, ...parties, step, ...(pending.length > 0 && { pending }) })
    .catch((error: WattmeshError) => {
      // The chain's rules know the members by id only.
      error.message = `${terms.seller} (${parties.seller}) cannot sell to ${terms.buyer} (${parties.buyer}): ${error.message}`;
      throw error;
    });
  for (const { name } of [seller, buyer]) draft = await net.node(name).call('dev_signContract', draft);

  const { id } = await net.node(seller.name).call('tx_submit', draft);
  context.submitted.push({ step, draft });
  return { id, step };
}

/** Creates the calls that set meters, prices and contracts. Each waits for its turn, so a paced clock stands during it. */
export function createWorld(network: Network, net: ScenarioNet): World {
  const context = { network, net, genesis: buildGenesis(network.testnet.manifest), submitted: [] };

  return {
    setMeter: (name, energy) => network.takeTurn(() => setMeter(context, name, energy)),
    setPrice: (price) => network.takeTurn(() => setPrice(context, price)),
    contract: (terms) => network.takeTurn(() => contract(context, terms)),
  };
}
