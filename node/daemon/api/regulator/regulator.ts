/** Handlers of `regulator_*`. */

import { REGISTRATION_STEPS } from '../../../chain/market/rules/joining.ts';
import { computeBalanceNanoEur, FUND } from '../../../chain/protocol/accounts.ts';
import { bodyRoot } from '../../../chain/protocol/codec.ts';
import { HEATING_TYPES } from '../../../chain/protocol/households.ts';
import type { Registration } from '../../../chain/protocol/state.ts';
import type { StateStore } from '../../../chain/protocol/state-store.ts';
import { isTestnetNode } from '../../../inputs/community/testnet-file.ts';
import { findNodePolicy, type NodePolicy } from '../../../inputs/config/node-policy.ts';
import { genesisOf, type NodeAccess, tipState } from '../../access/node-access.ts';
import { NO_METER_KEY, singleUseSigner } from '../../roles/member/without-node.ts';
import { policyStartMs } from '../../roles/policy/schedule.ts';
import { moneyToJson } from '../../rpc/codec.ts';
import type { HandlersOf, Result } from '../../rpc/schema/methods.ts';
import { memberOfHome, registrationBody } from '../../setup/admission/registration.ts';
import { readDescription } from '../../testnet-support/description.ts';
import { getAuthorities, tipAuthorities } from '../authorities.ts';
import { listIncentives } from '../incentives.ts';
import { priceFinalReading } from '../meter-changes.ts';
import { describeEffectivePolicy } from '../policy-json.ts';
import { asOf, type Queries } from '../queries.ts';
import { findAnswer, handleSigning, prepareWrite } from '../writes/signing.ts';
import { lastOpenStep } from '../writes/windows.ts';
import { prepareCosigning, prepareProposal, review } from './decrees.ts';
import { listActions } from './regulator-actions.ts';
import { simulateExclusively } from './simulate-policy.ts';

/** Registrations that the regulator may still admit, oldest first. */
export function listWaitingRegistrations(state: StateStore): Registration[] {
  const { nextToClear } = state.market();
  return state.registrations().filter(({ step }) => step + REGISTRATION_STEPS > nextToClear);
}

function describeRegistration(
  registration: Registration,
): Result<'regulator_listRegistrations'>['items'][number] {
  const { id, step, member } = registration;
  const { key, meterKey, heating, status: _, suspendedUntilStep: __, creditLimitNanoEur, ...home } = member;

  return {
    id: id.toHex(),
    step,
    untilStep: step + REGISTRATION_STEPS,
    key: key.toHex(),
    meterKey: meterKey.toHex(),
    ...home,
    heating: HEATING_TYPES[heating] ?? 'other',
    creditLimitNanoEur: moneyToJson(creditLimitNanoEur),
  };
}

/** The chain holds a node policy's rates, but not its name. */
function readNodePolicy(access: NodeAccess): NodePolicy | undefined {
  const { dataDir, config } = access;
  if (access.regulator !== undefined) return config.policyFile === undefined ? config.nodePolicy : undefined;
  if (!isTestnetNode(dataDir, config, genesisOf(access))) return undefined;

  return findNodePolicy(readDescription(dataDir, config.lab).manifest.objective);
}

export function regulatorHandlers(queries: Queries): HandlersOf<'regulator'> {
  const { access } = queries;
  return {
    regulator_getPolicy() {
      const state = tipState(access);
      const fund = state.systemBalance(FUND);
      const { params } = genesisOf(access);
      const { regulators, regulatorThreshold } = tipAuthorities(access);
      const nodePolicy = readNodePolicy(access);

      return {
        ...describeEffectivePolicy(access, state.policy(), state.market().nextToClear),
        ...(nodePolicy && { nodePolicy }),
        ...(access.config.policyFile !== undefined && { hasPolicyFile: true as const }),
        fundNanoEur: moneyToJson(computeBalanceNanoEur(fund)),
        regulatorThreshold,
        regulators: regulators.map((key) => key.toHex()),
        timeLockSteps: params.timeLockSteps,
        nextStep: state.market().nextToClear,
        pending: state.pendingPolicies().map(({ fromStep, policy }) => ({
          fromStep,
          fromMs: policyStartMs(genesisOf(access), fromStep),
          policy: describeEffectivePolicy(access, policy, fromStep),
        })),
        asOf: asOf(access),
      };
    },
    regulator_listRegistrations() {
      return {
        items: listWaitingRegistrations(tipState(access)).map(describeRegistration),
        asOf: asOf(access),
      };
    },
    regulator_listIncentives: () => listIncentives(access),
    regulator_listActions: (filter) => listActions(queries, filter),
    regulator_getAuthorities: () => getAuthorities(access),
    regulator_simulatePolicy: (asked) => simulateExclusively(access, asked),
    regulator_registerHome: handleSigning(access, 'regulator_registerHome', ({ home }) => {
      const signer = singleUseSigner();
      const body = registrationBody(memberOfHome(home, signer.publicKey, NO_METER_KEY), lastOpenStep(access));
      const registration = bodyRoot(body).toHex();
      return prepareWrite(access, { body, signer, duplicate: 'repeat the command' }, { registration });
    }),
    regulator_priceFinalReading: (params) => priceFinalReading(queries, params),
    regulator_propose: handleSigning(access, 'regulator_propose', ({ action, after }) =>
      prepareProposal(access, action, after),
    ),
    regulator_review: ({ transaction }) => review(access, transaction),
    regulator_cosign: handleSigning(access, 'regulator_cosign', ({ transaction }) =>
      prepareCosigning(access, transaction),
    ),
    async regulator_getAnswer({ id, inputHash }, context) {
      const answer = await findAnswer<Result<'regulator_propose'>>(
        access,
        { id, digest: inputHash },
        context,
      );
      return { answer: answer ?? null, asOf: asOf(access) };
    },
  };
}
