/** The meter of the feeder that serves all members: the network operator's node reports it like a member's own. */
import { NETWORK_OPERATOR } from '../../../chain/protocol/accounts.ts';
import type { StateStore } from '../../../chain/protocol/state-store.ts';
import type { TransactionBody } from '../../../chain/protocol/types.ts';
import type { MemberServicesOptions } from '../member/options.ts';
import type { SettledMeter } from '../metering/meter-anchor.ts';
import { FEEDER_METER } from '../metering/metering.ts';
import { createStepReader, type StepReader } from '../metering/step-reader.ts';

type FeederOptions = Pick<MemberServicesOptions, 'config' | 'genesis' | 'core' | 'metering' | 'onError'>;

/** The chain allows the feeder up to twice the sum of all connections. */
function settledFeeder(state: StateStore): SettledMeter {
  const market = state.market();
  let connectionW = 0;
  for (let member = 0; member < state.memberCount(); member++)
    connectionW += 2 * state.member(member).connectionW;

  return {
    importWh: market.feederImportRegisterWh,
    exportWh: market.feederExportRegisterWh,
    nextStep: market.feederNextStep,
    substitutedWh: 0,
    trueUpExpires: () => false,
    connectionW,
  };
}

/**
 * Null: this node does not act for the network operator, or reads no meters. `submitReading` takes a body to be
 * signed by the feeder's certified key.
 */
export function createFeederMeter(
  { config, genesis, core, metering, onError = () => {} }: FeederOptions,
  submitReading: (body: TransactionBody) => void,
): StepReader | null {
  if (metering === undefined || !config.roles.includes('network-operator')) return null;
  return createStepReader({
    genesis,
    account: NETWORK_OPERATOR,
    meterId: FEEDER_METER,
    metering,
    settled: () => settledFeeder(core().chain.execution(core().chain.tip()).state),
    core: { clockMs: () => core().clockMs() },
    firstStep: 0,
    submitReading: (body) => submitReading(body),
    onError,
  });
}
