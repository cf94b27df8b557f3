/** Builds a member's agent, with its meter, its negotiation transport and the record of its decisions. */

import type { Core } from '../../../chain/core/node.ts';
import { calendarStepAt, stepAt } from '../../../chain/market/windows.ts';
import { STATUS } from '../../../chain/protocol/membership.ts';
import { type Signer, transactionMessage, verifySignature } from '../../../chain/protocol/signing.ts';
import type { StateStore } from '../../../chain/protocol/state-store.ts';
import type { Member, TransactionBody } from '../../../chain/protocol/types.ts';
import { contractBody } from '../../../home/agent/bargaining.ts';
import type { Agent, AgentEffect } from '../../../home/agent/interface.ts';
import type { ContractSigner } from '../../../home/agent/negotiation/interface.ts';
import { NEGOTIATION_STRATEGIES } from '../../../home/agent/negotiation/strategies.ts';
import { PRICING } from '../../../home/agent/pricing.ts';
import { createProsumer, type ProsumerOptions } from '../../../home/agent/prosumer.ts';
import { createRng, deriveSeed } from '../../../platform/util/rng.ts';
import { createRememberingProsumer } from '../metering/home-memory.ts';
import { createMeter, type Meter } from '../metering/household-meter.ts';
import { createMqttMeter, readLatestClockMs } from '../metering/mqtt-meter.ts';
import { guardAgent } from './agent-guard.ts';
import type { ChangingKeys } from './changing-keys.ts';
import { configuredHome } from './configured-home.ts';
import type { DecisionCollector } from './decision-record.ts';
import { type ExpulsionTracker, trackExpulsion } from './expulsion.ts';
import { pastOf } from './household-history.ts';
import { openRecord } from './household-record.ts';
import { homesOf, viewOf } from './market-events.ts';
import { createNegotiationTransport, type NegotiationTransport } from './negotiation-transport.ts';
import type { MemberServicesOptions } from './options.ts';
import { watchOwnerWrites } from './owner-writes.ts';
import { PRIORS } from './priors.ts';
import { privateTermsOf } from './private-terms.ts';
import type { Inheritance } from './succession.ts';

/** A member's agent and its supporting services. */
export interface Household {
  readonly account: number;
  /** The registration that the agent was built for. */
  readonly member: Member;
  readonly agent: Agent;
  readonly meter: Meter;
  readonly expulsion: ExpulsionTracker;
  readonly talks: NegotiationTransport;
  readonly record: DecisionCollector | null;
}

interface Opening extends Inheritance {
  readonly root: Uint8Array;
  readonly account: number;
  readonly changingKeys: ChangingKeys;
  readonly onEffects: (effects: AgentEffect[]) => void;
  readonly submitReading: (body: TransactionBody) => void;
}

function openMeter(
  options: MemberServicesOptions,
  agent: Agent,
  opening: Opening,
  { acceptsReading }: ExpulsionTracker,
): Meter {
  const { config, genesis, core, metering, onError = () => {} } = options;
  const { account } = opening;
  const state = stateOf(core());
  const firstStep = state.account(account).nextMeteredStep;
  const member = state.member(account);

  if (metering === undefined) {
    const meter = createMeter({
      ...options,
      account,
      member,
      agent,
      firstStep,
      readsAhead: (step) => options.readsAhead === true && step < (options.steps ?? Infinity),
    });
    return { ...meter, onTip: (tip) => meter.onTip(tip).filter(({ step }) => acceptsReading(step)) };
  }

  const submitReading = (body: TransactionBody): void => {
    if (acceptsReading(body.step)) opening.submitReading(body);
  };

  const home = configuredHome(member, options);
  const { battery, batteryTrading, batteryPowerW, setPointIntervalSeconds: seconds } = config.household!;
  const isFounded = genesis.membersOnly === true;
  // A founded home starts with both settings off; elsewhere "greedy" alone is the usual way to turn trading off.
  const shouldTrade = batteryTrading && (battery === 'look-ahead' || isFounded);

  return createMqttMeter({
    genesis,
    account,
    home,
    deviceCount: options.model?.flexible?.length,
    agent,
    metering,
    core,
    firstStep,
    steps: options.steps,
    exportLimitW: options.model?.exportLimitW,
    sharedConnectionW: config.metering?.sharedConnectionW,
    trading: shouldTrade ? battery : undefined,
    isManual: config.household!.trading === false,
    isBatteryAssumed: !isFounded && batteryPowerW === undefined,
    setPointIntervalMs: seconds === undefined ? undefined : seconds * 1000,
    submitReading,
    onError,
  });
}

/** A metered home's agent continues from what its predecessors learnt. */
function openProsumer(options: MemberServicesOptions, settings: ProsumerOptions): Agent {
  const { config, genesis, core, metering } = options;
  if (metering === undefined || config.metering === null) return createProsumer(settings);

  const step = calendarStepAt(genesis, readLatestClockMs({ genesis, core, metering }));
  return createRememberingProsumer(settings, {
    logs: metering.stepLogs,
    keepDays: config.metering.keepDays,
    step,
  });
}

export function openHousehold(options: MemberServicesOptions, opening: Opening): Household | null {
  const { root, account, restartedMs, onEffects } = opening;
  const { config, genesis, keys, core } = options;
  const { household } = config;
  if (household === null || keys.account === null || keys.meter === null) return null;

  const state = () => stateOf(core());
  const member = state().member(account);

  const prosumer = openProsumer(options, {
    genesis,
    account,
    neighbourhood: member.neighbourhood,
    home: configuredHome(member, options),
    ...privateTermsOf(genesis, options.model),
    pricing: PRICING[household.pricing],
    dispatcher: household.battery,
    trading: household.batteryTrading ? { reserveWh: household.batteryReserveWh } : undefined,
    homes: () => homesOf(state()),
    readView: () => viewOf(core(), account),
    sizing: household.sizing,
    steps: household.trading === false ? 0 : options.steps,
    usual: PRIORS,
    handover: opening.handover,
    owner: watchOwnerWrites(options, account),
    controller: options.controller,
    forecastPrices: options.forecastPrices,
    publishedPrices: options.observations?.publishedPrices,
    past: household.knowsPast
      ? pastOf(
          { config, genesis, member, model: options.model },
          Math.max(0, stepAt(genesis, core().clockMs()) - 1),
        )
      : [],
    negotiation:
      household.negotiation === 'off' || household.trading === false
        ? null
        : {
            strategy: options.strategy ?? NEGOTIATION_STRATEGIES[household.negotiation],
            signer: contractSigner(options, root, keys.account),
            neighbourhoodOf(other) {
              const held = state();
              if (other >= held.memberCount()) return null;
              const { status, neighbourhood } = held.member(other);
              return status === STATUS.active ? neighbourhood : null;
            },
            restartedMs,
          },
    rng: createRng(deriveSeed(BigInt(household.seed), 'agent')),
  });

  const agent =
    options.onAgentFailure === undefined ? prosumer : guardAgent(prosumer, options.onAgentFailure);

  const expulsion = trackExpulsion(state, account);
  const meter = openMeter(options, agent, opening, expulsion);

  const talks = createNegotiationTransport({
    ...options,
    genesisRoot: root,
    account,
    signer: keys.account,
    agent,
    state,
    excuses: () => core().excuses,
    listChangingKeys: opening.changingKeys.list,
    onEffects,
  });
  return { account, member, agent, meter, expulsion, talks, record: openRecord(options, agent, opening) };
}

export function stateOf({ chain }: Core): StateStore {
  return chain.execution(chain.tip()).state;
}

function contractSigner(
  { verifier, core }: MemberServicesOptions,
  root: Uint8Array,
  signer: Signer,
): ContractSigner {
  return {
    sign: (terms) => signer.sign(transactionMessage(root, contractBody(terms))),
    verify(terms, account, signature) {
      const state = stateOf(core());
      if (account >= state.memberCount()) return false;

      const message = transactionMessage(root, contractBody(terms));
      return verifySignature(verifier, { publicKey: state.member(account).key, message, signature });
    },
  };
}
