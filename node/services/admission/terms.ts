/** What a community tells applicants about itself. */
import { checkGenesis } from '../../consensus/genesis.ts';
import type { Chain } from '../../core/chain.ts';
import { type Genesis, Policy } from '../../protocol/types.ts';
import { stateVersion } from '../../protocol/versions.ts';
import { toHex } from '../../util/bytes.ts';
import { mean } from '../../util/statistics.ts';
import type { PublicTerms } from './messages.ts';

/** A tenth of a degree, about 10 km: the region and no street. */
const PUBLIC_GRID_MICRO_DEG = 100_000;

export function roundLocation(microDeg: number, gridMicroDeg: number): number {
  // Never -0, which JSON would keep as 0 and a comparison would not.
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

export function publicTerms(chain: Chain): PublicTerms {
  const { genesis, genesisRoot } = chain.rules;
  const { state } = chain.execution(chain.tip());
  const policy = Policy.clone(state.policy());
  if (policy.tariff.sharing !== undefined) policy.tariff.sharing.sharesBps = [];
  return {
    membersOnly: true,
    protocolVersion: stateVersion(state),
    name: new TextDecoder().decode(genesis.name),
    genesisHash: chain.genesis.idHex,
    genesisRoot: toHex(genesisRoot),
    development: checkGenesis(genesis, { development: false }) !== null,
    stepNominalMs: genesis.params.stepNominalMs,
    policy: Policy.toJson(policy) as PublicTerms['policy'],
    defaults: homeDefaults(genesis, PUBLIC_GRID_MICRO_DEG),
  };
}
