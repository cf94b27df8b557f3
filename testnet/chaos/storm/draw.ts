/** Draws a storm's actions: overlapping faults, one every few seconds, with clients' writes in between. Pure. */
import type { Manifest, ManifestNode } from '../../../node/inputs/community/manifest.ts';
import { between, type Rng } from '../../../node/platform/util/rng.ts';
import { draw } from '../scenario.ts';
import type { Action } from './plan.ts';

/** Nodes that are dead, paused, damaged or skewed at one time. */
const MAX_HELD = 4;

interface Fault {
  begin: Action;
  end: Action;
  /** The least and the most that it lasts. */
  seconds: [number, number];
}

interface Storm {
  rng: Rng;
  nodes: Manifest['nodes'];
  canPause: boolean;
  actions: Action[];
  active: (Fault & { untilSeconds: number })[];
}

const HEAL: Action = { do: 'heal' };

/** Cuts and kills are the most frequent, because they test delivery. */
const FAULTS = [
  ...(['kill', 'kill', 'kill', 'pause', 'corrupt', 'skew'] as const),
  ...(['isolate', 'isolate', 'isolate', 'split', 'connect', 'blackHole', 'slow', 'throttle'] as const),
];

const pick = <T>(rng: Rng, items: readonly T[]): T | undefined => draw(rng, items, 1)[0];
const listNames = (nodes: readonly ManifestNode[]): string[] => nodes.map(({ name }) => name);

/** The nodes that await none of these ends of a fault. */
function listFree({ nodes, active }: Storm, ends: readonly Action['do'][]): ManifestNode[] {
  return nodes.filter(
    ({ name }) => !active.some(({ end }) => ends.includes(end.do) && 'node' in end && end.node === name),
  );
}

/** A line or a ring of the full nodes. Light nodes relay nothing, so each hangs on a full one. */
function drawLinks({ rng, nodes }: Storm): [string, string][] {
  const light = listNames(nodes.filter(({ roles }) => roles.includes('light')));
  const full = draw(rng, listNames(nodes), nodes.length).filter((name) => !light.includes(name));

  const ring = full.map((name, i): [string, string] => [full.at(i - 1)!, name]);
  const isRing = full.length > 2 && rng.below(2) === 0;
  return [...ring.slice(isRing ? 0 : 1), ...light.map((name): [string, string] => [name, pick(rng, full)!])];
}

function drawFault(storm: Storm, node: string): Fault {
  const { rng, nodes } = storm;
  const kind = pick(rng, FAULTS)!;

  switch (kind) {
    case 'kill':
    case 'corrupt':
      return { begin: { do: kind, node }, end: { do: 'start', node }, seconds: [0, kind === 'kill' ? 8 : 3] };
    case 'pause':
      return { begin: { do: kind, node }, end: { do: 'resume', node }, seconds: [2, 15] };
    case 'skew': {
      const offsetMs = between(rng, -14_000, 14_000);
      return { begin: { do: kind, node, offsetMs }, end: { do: kind, node, offsetMs: 0 }, seconds: [5, 20] };
    }
    case 'isolate':
      return { begin: { do: 'partition', nodes: [node], oneWay: false }, end: HEAL, seconds: [0, 4] };
    case 'split': {
      const others = listNames(nodes).filter((name) => name !== node);
      const side = [node, ...draw(rng, others, rng.below(Math.max(1, nodes.length >> 1)))].sort();
      return {
        begin: { do: 'partition', nodes: side, oneWay: rng.below(3) === 0 },
        end: HEAL,
        seconds: [5, 20],
      };
    }
    case 'connect':
      return { begin: { do: kind, links: drawLinks(storm) }, end: HEAL, seconds: [5, 20] };
    case 'blackHole':
      return { begin: { do: kind, node }, end: HEAL, seconds: [2, 15] };
    case 'slow': {
      const kbitPerSecond = rng.below(3) === 0 ? between(rng, 256, 2048) : null;
      const line = { delayMs: between(rng, 20, 800), jitterMs: between(rng, 0, 200), kbitPerSecond };
      return { begin: { do: kind, node, ...line }, end: HEAL, seconds: [2, 8] };
    }
    case 'throttle':
      return { begin: { do: kind, node, kbitPerSecond: between(rng, 56, 512) }, end: HEAL, seconds: [2, 8] };
  }
}

function isPossible(storm: Storm, { begin, end }: Fault, target: ManifestNode): boolean {
  const { nodes, canPause } = storm;
  if (end === HEAL) return nodes.length > 1;

  // Light nodes share a process.
  if (begin.do === 'pause' && (!canPause || target.roles.includes('light'))) return false;
  return storm.active.filter((fault) => fault.end !== HEAL).length < Math.min(MAX_HELD, nodes.length / 2);
}

/**
 * Draws the actions of a random write. Every second write goes to the fault's target. Amounts are small, and tell the
 * writes apart in the chain.
 */
function drawWrite(storm: Storm, target: ManifestNode | undefined): Action[] {
  const { rng, actions } = storm;
  const running = listFree(storm, ['start', 'resume']);
  const homes = running.filter(({ roles }) => roles.includes('prosumer'));
  const home = target && homes.includes(target) && rng.below(2) === 0 ? target : pick(rng, homes);
  if (home === undefined) return [];

  const node = home.name;
  const terms = { energyWh: between(rng, 10, 100), microEurPerKwh: 150_001 + (actions.length % 10_000) };
  const order: Action = { do: 'order', node, side: rng.below(2) === 0 ? 'buy' : 'sell', ...terms };

  switch (pick(rng, ['order', 'order', 'order', 'cancel', 'contract', 'pay'])) {
    case 'cancel': {
      const hasOrdered = actions.slice(-10).some((each) => each.do === 'order' && each.node === node);
      return [...(hasOrdered ? [] : [order]), { do: 'cancel', node }];
    }
    case 'contract': {
      const buyer = pick(
        rng,
        homes.filter((other) => other !== home),
      );
      return buyer ? [{ do: 'contract', node, buyer: buyer.name, ...terms }] : [];
    }
    case 'pay': {
      const regulator = running.find(({ roles }) => roles.includes('regulator'));
      return regulator
        ? [{ do: 'pay', node: regulator.name, payer: node, microEur: 1 + actions.length }]
        : [];
    }
    default:
      return [order];
  }
}

/** Adds the actions that end the faults whose time is up. One heal ends every fault of the links. */
function endDue(storm: Storm, nowSeconds: number): void {
  const ends = new Set(
    storm.active.flatMap(({ end, untilSeconds }) => (untilSeconds <= nowSeconds ? end : [])),
  );
  storm.actions.push(...ends);
  storm.active = storm.active.filter(({ end }) => !ends.has(end));
}

/**
 * One write of each kind, which no fault can excuse. They are sent as a step's window opens, and the first fault waits
 * for three steps: after slow blocks, the market clock can catch up two at once. Their amounts differ from those of all
 * `later` actions.
 */
export function drawOpening(
  { rng, nodes }: Pick<Storm, 'rng' | 'nodes'>,
  later: readonly Action[],
): Action[] {
  const [node, buyer] = draw(rng, listNames(nodes.filter(({ roles }) => roles.includes('prosumer'))), 2);
  const regulator = nodes.find(({ roles }) => roles.includes('regulator'));
  if (node === undefined) return [];

  const terms = { energyWh: 10, microEurPerKwh: 150_000, adapt: true };
  const writes: Action[] = [
    { do: 'order', node, side: 'buy', ...terms },
    { do: 'cancel', node },
  ];
  if (buyer) writes.push({ do: 'contract', node, buyer, ...terms });
  if (regulator) writes.push({ do: 'pay', node: regulator.name, payer: node, microEur: 1 + later.length });

  return [{ do: 'wait', steps: 1 }, ...writes, { do: 'wait', steps: 3 }];
}

/** The waits add up to `minutes`, and every fault is undone. */
export function drawActions(given: Pick<Storm, 'rng' | 'nodes' | 'canPause'>, minutes: number): Action[] {
  const storm: Storm = { ...given, actions: [], active: [] };
  const { rng, actions } = storm;
  const endSeconds = Math.ceil(60 * minutes);

  for (let nowSeconds = 0; nowSeconds < endSeconds;) {
    const target = pick(rng, listFree(storm, ['start', 'resume', 'skew']));
    const fault = target && drawFault(storm, target.name);
    if (fault && isPossible(storm, fault, target)) {
      // A write just before the fault is still on its way.
      actions.push(...drawWrite(storm, target), fault.begin);
      storm.active.push({ ...fault, untilSeconds: nowSeconds + between(rng, ...fault.seconds) });
    }

    for (let writes = between(rng, 1, 2); writes > 0; writes--) actions.push(...drawWrite(storm, target));

    const seconds = Math.min(between(rng, 2, 6), endSeconds - nowSeconds);
    actions.push({ do: 'wait', seconds });
    nowSeconds += seconds;
    endDue(storm, nowSeconds);
  }

  endDue(storm, Infinity);
  return actions;
}
