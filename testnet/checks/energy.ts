/** Compares the energy on the chain with the homes' meters, with their load, sun and battery, and with the feeder. */
import { accountName, NETWORK_OPERATOR } from '../../node/chain/protocol/accounts.ts';
import { hasHousehold } from '../../node/chain/protocol/households.ts';
import type { Findings } from '../../node/outputs/reports/chain/check.ts';
import type { Settlement } from '../../node/outputs/reports/chain/collect.ts';
import { groupByStep } from '../../node/outputs/reports/chain/steps.ts';
import { listNames } from '../../node/platform/util/list-names.ts';
import { blame, isReadOnTime, type MarketEvidence } from './causes.ts';
import { findExcuse } from './delivery.ts';
import { combineFlows, listSimulatedHomes, type NodeRecord } from './records.ts';

/**
 * Counters are rounded down: load, charge, loss and export on one side of a home's balance, PV and import on the other, at
 * both ends of a step.
 */
const ROUNDING_WH = 4;

interface Home extends Pick<NodeRecord, 'node' | 'deliveries'> {
  member: string;
  /** Its settled steps that have a reading, in order. */
  read: Settlement[];
}

/** Lists the simulated homes, also stopped ones, whose counters the meters keep. */
function listHomes({ nodes, absent, data }: MarketEvidence): Home[] {
  const read = data.settlements.filter(({ substituted }) => !substituted);
  const byMember = Map.groupBy(read, ({ member }) => member);

  return [...nodes, ...absent.map(({ node }) => ({ node, deliveries: [] }))].flatMap((record) =>
    [...listSimulatedHomes([record])].map((member) => ({
      ...record,
      member,
      read: byMember.get(member) ?? [],
    })),
  );
}

const NO_RECORD = 'no fault-free step has a reading and a record of its simulated home';

/** Compares the totals since step 0, in which errors of timing cancel. */
export function auditTotals(evidence: MarketEvidence): Findings {
  const counters = new Map(evidence.lines.map(({ step, homes }) => [step, homes]));

  const compared = listHomes(evidence).flatMap(({ node, member, read, deliveries }) => {
    const delivered = new Map(deliveries.map((delivery) => [delivery.step, delivery]));
    let importWh = 0;
    let exportWh = 0;

    const totals = read.flatMap(({ step, ...line }, i) => {
      importWh += line.importWh;
      exportWh += line.exportWh;
      const { importRegisterWh, exportRegisterWh } =
        delivered.get(step) ?? counters.get(step)?.[member] ?? {};
      if (importRegisterWh === undefined || step < evidence.fromStep) return [];

      const isEqual = importWh === importRegisterWh && exportWh === exportRegisterWh;
      const text = `${node.name} has ${importWh} Wh import and ${exportWh} Wh export by step ${step} (meter: ${importRegisterWh} and ${exportRegisterWh})`;
      return { node: node.name, step, readings: i + 1, isEqual, text };
    });

    return totals.findLast(({ step, isEqual }) => isEqual || isReadOnTime(evidence, member, step)) ?? [];
  });

  const wrong = compared.filter(({ isEqual }) => !isEqual);
  const readings = compared.reduce((sum, home) => sum + home.readings, 0);

  return {
    skip: NO_RECORD,
    observed: compared.length,
    evidence: `import and export of ${compared.length} homes, from ${readings} readings`,
    ...blame(wrong),
  };
}

/**
 * Audits each home's energy balance. Load + charge - PV must equal import - export in most of each home's steps that
 * have a reading at both ends.
 */
export function auditBalances(evidence: MarketEvidence): Findings {
  const flowsOf = combineFlows(evidence);

  const homes = listHomes(evidence).map(({ node, member, read }) => {
    const gapsWh = read.flatMap(({ step, importWh, exportWh }, i) => {
      const isWhole = step >= evidence.fromStep && (read[i - 1]?.step ?? -1) === step - 1;
      const flows = isWhole ? flowsOf(member, step) : null;
      if (flows?.chargedWh === undefined) return [];

      const gapWh = Math.abs(flows.loadWh + flows.chargedWh - flows.pvWh - (importWh - exportWh));
      const counts =
        gapWh <= ROUNDING_WH || [step - 1, step].every((each) => isReadOnTime(evidence, member, each));
      return counts ? gapWh : [];
    });
    return {
      node: node.name,
      compared: gapsWh.length,
      apart: gapsWh.filter((wh) => wh > ROUNDING_WH).length,
    };
  });

  const compared = homes.reduce((sum, home) => sum + home.compared, 0);
  const apart = homes.reduce((sum, home) => sum + home.apart, 0);
  const wrong = homes.flatMap((home) => (2 * home.apart > home.compared ? home.node : []));
  const summary = `readings compared: ${compared}${apart === 0 ? '' : `, more than ${ROUNDING_WH} Wh apart: ${apart}`}`;

  return {
    skip: NO_RECORD,
    observed: compared,
    evidence: summary,
    failure: wrong.length > 0 && `${summary}, which are most steps of ${listNames(wrong)}`,
    nodes: wrong,
  };
}

/**
 * Compares the steps in which every home has a reading, as in the step before, so that there is no catch-up. The
 * simulated feeder serves the homes of the genesis, so the comparison ends when a home joins or leaves.
 */
export function auditFeeder(evidence: MarketEvidence): Findings {
  const { manifest, genesis, nodes, data, fromStep } = evidence;
  const hasOperator = manifest.nodes.some(({ roles }) => roles.includes('network-operator'));
  if (!hasOperator || nodes.some(({ node, deliveries }) => !node.joined && deliveries.length > 0)) {
    return { skip: 'no meter reads the feeder of this testnet' };
  }

  if (manifest.nodes.some(({ meter }) => meter !== undefined)) {
    return { skip: 'the simulated feeder does not carry the energy of a real meter' };
  }

  const homes = genesis.members.filter(hasHousehold).length;
  const changedStep = Math.min(...(data.memberChanges ?? []).map(({ step }) => step));
  const byStep = groupByStep(data.settlements.filter(({ step }) => step < changedStep));
  const isRead = (step: number): boolean =>
    step < 0 || byStep.get(step)?.filter(({ substituted }) => !substituted).length === homes;
  const isSound = (step: number): boolean =>
    step < 0 ||
    (findExcuse(evidence, { kind: 'reading', step, parties: [accountName(NETWORK_OPERATOR)] }) === null &&
      isReadOnTime(evidence, accountName(NETWORK_OPERATOR), step) &&
      byStep.get(step)!.every(({ member }) => isReadOnTime(evidence, member, step)));

  const whole = [...byStep].flatMap(([step, lines]) =>
    step >= fromStep && lines.length === homes && isRead(step) && isRead(step - 1) ? step : [],
  );

  const isOutside = new Map(data.feederChecks.map(({ step, outside }) => [step, outside]));
  const agreed = whole.filter((step) => isOutside.get(step) === false);
  const apart = whole.filter((step) => isOutside.get(step) !== false && isSound(step) && isSound(step - 1));

  const compared = agreed.length + apart.length;
  const counts =
    apart.length === 0
      ? `steps compared: ${compared}`
      : `missing or outside tolerance in step ${apart.join(' ')}, of ${compared} compared`;
  const summary =
    changedStep < Infinity ? `${counts}; none from step ${changedStep}, when a home joined or left` : counts;

  return {
    observed: compared,
    evidence: summary,
    failure: apart.length > agreed.length && summary,
    skip: `no fault-free step${changedStep < Infinity ? ' before a home joined or left' : ''} has a reading of every home at both ends`,
  };
}
