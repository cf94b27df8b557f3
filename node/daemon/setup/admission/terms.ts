/** The public terms that a community shows to applicants. */
import { checkGenesis } from '../../../chain/consensus/genesis.ts';
import type { Chain } from '../../../chain/core/chain.ts';
import { checkPolicy } from '../../../chain/market/regulator.ts';
import { localeOf } from '../../../chain/protocol/locale.ts';
import { type Genesis, Policy } from '../../../chain/protocol/types.ts';
import { BPS_ONE } from '../../../chain/protocol/units.ts';
import { stateVersion } from '../../../chain/protocol/versions.ts';
import { isTimeZone } from '../../../platform/time/time-zone.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { mean } from '../../../platform/util/statistics.ts';
import { latestPerStep, policyStartMs } from '../../roles/policy/schedule.ts';
import type { PublicTerms } from './messages.ts';

/** A tenth of a degree, about 10 km, which reveals the region but not the street. */
const PUBLIC_GRID_MICRO_DEG = 100_000;

export function roundLocation(microDeg: number, gridMicroDeg: number): number {
  // Avoid -0, which JSON writes as 0 and which would then compare as different.
  return Math.round(microDeg / gridMicroDeg) * gridMicroDeg + 0;
}

/** The founders' centre and their lowest credit limit. */
export function homeDefaults({ members }: Genesis, gridMicroDeg: number): PublicTerms['defaults'] {
  const centre = (axis: 'latitudeMicroDeg' | 'longitudeMicroDeg') =>
    roundLocation(mean(members.map((member) => member[axis])), gridMicroDeg);
  const limits = members.map((member) => member.creditLimitNanoEur);

  return {
    latitudeMicroDeg: centre('latitudeMicroDeg'),
    longitudeMicroDeg: centre('longitudeMicroDeg'),
    creditLimitNanoEur: limits.reduce((low, limit) => (limit < low ? limit : low)).toString(),
  };
}

function publicPolicy(given: Policy): PublicTerms['policy'] {
  const policy = Policy.clone(given);
  if (policy.tariff.sharing !== undefined) policy.tariff.sharing.sharesBps = [];
  return Policy.toJson(policy) as PublicTerms['policy'];
}

/** Throws JOIN_CHAIN. The range check also keeps control characters out of the currency and time zone. */
export function policyOfTerms(json: PublicTerms['policy']): Policy {
  try {
    const policy = Policy.fromJson(json);
    // The terms omit the members' shares, which the check requires of a static key.
    const sharing = policy.tariff.sharing && { ...policy.tariff.sharing, sharesBps: [BPS_ONE] };

    const refused = checkPolicy({ ...policy, tariff: { ...policy.tariff, ...(sharing && { sharing }) } });
    if (refused !== null) throw new Error(refused.message);
    if (!isTimeZone(localeOf(policy).timeZone)) throw new Error('its time zone is unknown');
    return policy;
  } catch (cause) {
    throw new WattmeshError({
      code: 'JOIN_CHAIN',
      message: "the tariff in the community's terms cannot be read",
      remedy:
        'join through another node of the community, and check that both run the same version of wattmesh',
      cause,
    });
  }
}

export function publicTerms(chain: Chain): PublicTerms {
  const { genesis, genesisRoot } = chain.rules;
  const { state } = chain.execution(chain.tip());

  return {
    membersOnly: true,
    protocolVersion: stateVersion(state),
    name: new TextDecoder().decode(genesis.name),
    genesisHash: chain.genesis.idHex,
    genesisRoot: genesisRoot.toHex(),
    development: checkGenesis(genesis, { development: false }) !== null,
    stepNominalMs: genesis.params.stepNominalMs,
    policy: publicPolicy(state.policy()),
    scheduled: latestPerStep(state.pendingPolicies()).map(({ fromStep, policy }) => ({
      fromMs: policyStartMs(genesis, fromStep),
      policy: publicPolicy(policy),
    })),
    defaults: homeDefaults(genesis, PUBLIC_GRID_MICRO_DEG),
  };
}
