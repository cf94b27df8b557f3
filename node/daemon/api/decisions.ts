/** Handler of `prosumer_getDecisions`: the household agent's decisions and their reasons. */

import type { Decision } from '../../home/agent/interface.ts';
import type { NegotiationDecision } from '../../home/agent/negotiation/decisions.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import type { NodeAccess } from '../access/node-access.ts';
import type { Params, Result, RpcHandlers } from '../rpc/schema/methods.ts';
import { asOf, nameOf, type Queries } from './queries.ts';

type DecisionHandlers = Pick<RpcHandlers, 'prosumer_getDecisions'>;
type Decisions = Result<'prosumer_getDecisions'>;

function describeDecision(decision: Decision): Decisions['steps'][number] {
  const { step, loadWh, pvWh, storedBeforeWh, storedAfterWh, imbalanceWh, side } = decision;
  const { energyWh, contractedWh, limitMicroEurPerKwh, battery, reason } = decision;
  return {
    step,
    loadWh,
    pvWh,
    storedBeforeWh,
    storedAfterWh,
    imbalanceWh,
    side,
    energyWh,
    contractedWh,
    limitMicroEurPerKwh,
    battery,
    reason,
  };
}

function describeNegotiation(decision: NegotiationDecision): Decisions['negotiations'][number] {
  const { atMs, step, kind, account, energyWh, priceMicroEurPerKwh, reason, others } = decision;
  return {
    atMs: Math.floor(atMs),
    step,
    kind,
    energyWh,
    priceMicroEurPerKwh,
    reason,
    partner: account === null ? null : nameOf(account),
    others: others.map((other) => ({ member: nameOf(other.account), reason: other.reason })),
  };
}

/** Selects up to `limit` items, oldest first: the first ones from `fromStep`, or the latest if it is absent. */
function selectPage<T extends { readonly step: number }>(
  all: readonly T[],
  { fromStep, untilStep = Number.POSITIVE_INFINITY, limit }: Params<'prosumer_getDecisions'>,
): { items: readonly T[]; complete: boolean } {
  const wanted = all.filter(({ step }) => step >= (fromStep ?? 0) && step < untilStep);
  const items = fromStep === undefined ? wanted.slice(-limit) : wanted.slice(0, limit);
  return { items, complete: wanted.length <= limit };
}

function getDecisions(access: NodeAccess, params: Params<'prosumer_getDecisions'>): Decisions {
  const { agent } = access;
  if (agent === null) {
    throw new WattmeshError({
      code: 'HOUSEHOLD_DISABLED',
      message: 'this node runs no household agent',
      remedy: 'query a member node with a household; "wattmesh member status" shows whether it is admitted',
    });
  }

  const { kind } = params;
  const steps = selectPage(kind === 'negotiation' ? [] : agent.decisions(), params);
  const negotiations = selectPage(kind === 'step' ? [] : agent.negotiations(), params);
  return {
    steps: steps.items.map(describeDecision),
    negotiations: negotiations.items.map(describeNegotiation),
    ...(agent.controllerTally && { controller: { ...agent.controllerTally } }),
    complete: steps.complete && negotiations.complete,
    asOf: asOf(access),
  };
}

export function decisionHandlers({ access }: Queries): DecisionHandlers {
  return { prosumer_getDecisions: (params) => getDecisions(access, params) };
}
