/** Bugs in protocol 6: netting, rewards, settlement and the upgrade. */
import type { Mutant } from './interface.ts';

type Entry = Omit<Mutant, 'class' | 'protocol'>;

const NETTING: readonly Entry[] = [
  {
    name: 'netting-leaves-one-wh',
    file: 'node/chain/market/sharing/keys.ts',
    find: '(sum(offers), claims)',
    replace: '(Math.max(0, sum(offers) - 1), claims)',
    why: 'the aggregator resells energy that members could have shared',
  },
  {
    name: 'netting-smallest-remainder',
    file: 'node/chain/market/sharing/keys.ts',
    find: 'remainders[b]! - remainders[a]!',
    replace: 'remainders[a]! - remainders[b]!',
    why: 'rounding favours the wrong members',
  },
  {
    name: 'static-share-uncapped',
    file: 'node/chain/market/sharing/keys.ts',
    find: 'Math.min(shortWh, netImportWh)',
    replace: 'shortWh',
    why: 'a static share also covers energy that was sold and not delivered',
  },
  {
    name: 'shares-not-redistributed',
    file: 'node/chain/market/sharing/keys.ts',
    find: "'static-redistributed': redistributed",
    replace: "'static-redistributed': (supplyWh, claims) => KEYS.static(supplyWh, claims)",
    why: 'unused shares go to the aggregator',
  },
  {
    name: 'catch-up-netted',
    file: 'node/chain/market/sharing/netting.ts',
    find: "metered.metering === 'exact'",
    replace: "metered.metering !== 'substituted'",
    why: 'energy of earlier steps is shared in this one',
  },
  {
    name: 'charges-on-undelivered-energy',
    file: 'node/chain/market/sharing/netting.ts',
    find: 'proRata(exportedWh, fromMembersWh)',
    replace: 'fromMembersWh',
    why: 'energy that a seller bought back is charged twice',
  },
  {
    name: 'pool-price-ignores-charges',
    file: 'node/chain/market/sharing/terms.ts',
    find: '(buy - charges + sell)',
    replace: '(buy + sell)',
    why: 'buyers alone bear the charges',
  },
];

const REWARDS: readonly Entry[] = [
  {
    name: 'reward-without-delivery',
    file: 'node/chain/market/sharing/netting.ts',
    find: '+= Math.min(exportedWh, importedWh)',
    replace: '+= agreement.energyWh',
    why: 'energy that was never exported earns a bonus',
  },
  {
    name: 'incentive-on-agreements',
    file: 'node/chain/market/sharing/payments.ts',
    find: 'valueNanoEur(sharing.sharedWh,',
    replace: 'valueNanoEur(sharing.deliveredWh,',
    why: 'netted energy earns no incentive',
  },
  {
    name: 'penalty-on-unavoidable',
    file: 'node/chain/market/sharing/netting.ts',
    find: 'proRata(sum(unusedWh), purchasesWh)',
    replace: 'purchasesWh',
    why: 'purchases are penalised although nobody offered energy',
  },
  {
    name: 'relief-beyond-saving',
    file: 'node/chain/market/sharing/payments.ts',
    find: '-claimant.savingNanoEur, payer.savingNanoEur',
    replace: '-claimant.savingNanoEur',
    why: 'relief leaves its payer worse off',
  },
  {
    name: 'refund-spends-reserve',
    file: 'node/chain/market/sharing/payments.ts',
    find: 'result.fundNanoEur - reserveNanoEur',
    replace: 'result.fundNanoEur',
    why: "the refund empties the fund's reserve",
  },
];

const SETTLEMENT: readonly Entry[] = [
  {
    name: 'outage-billed-twice',
    file: 'node/chain/protocol/versions.ts',
    find: 'trueUpExpires: false',
    replace: 'trueUpExpires: true',
    why: 'a long outage is billed by substitution and again by its reading',
  },
  {
    name: 'expelled-still-billed',
    file: 'node/chain/market/settle.ts',
    find: ' || departed.has(member)',
    replace: '',
    why: 'an expelled member is billed for ever',
  },
  {
    name: 'tariff-starts-early',
    file: 'node/chain/market/settle.ts',
    find: 'cleared?.policy ?? state.policy()',
    replace: 'state.policy()',
    why: 'a step is billed under the tariff of a later one',
  },
];

const UPGRADE: readonly Entry[] = [
  {
    name: 'upgrade-due-early',
    file: 'node/chain/market/upgrade.ts',
    find: 'fromStep - 1)',
    replace: 'fromStep - 3)',
    why: 'the upgrade activates before the time that the regulators signed',
  },
  {
    name: 'upgrade-takes-open-steps',
    file: 'node/chain/market/rules/upgrade.ts',
    find: 'Math.max(fromStep, firstUnopenedStep(context))',
    replace: 'fromStep',
    why: 'a late activation changes the rules for orders already placed',
  },
  {
    name: 'step-has-block-version',
    file: 'node/chain/protocol/versions.ts',
    find: 'if (upgrade.fromStep <= step) ',
    replace: '',
    why: 'version 5 steps clear under version 6',
  },
  {
    name: 'upgrade-file-dropped',
    file: 'node/chain/core/mining.ts',
    find: 'const upgrades = ',
    replace: 'if (rulesOfState(state).schedulesUpgrades) machine.upgradeFile = null;\nconst upgrades = ',
    why: 'a miner does not activate again after a reorganisation',
  },
  {
    name: 'activation-header-refused',
    file: 'node/chain/consensus/header.ts',
    find: 'body.version < parent',
    replace: 'body.version !== parent',
    why: 'nodes reject the first version 6 block',
  },
];

export const VERSION_6: readonly Mutant[] = [
  ...[...NETTING, ...REWARDS, ...SETTLEMENT].map(
    (entry): Mutant => ({ ...entry, class: 'market', protocol: '6' }),
  ),
  ...UPGRADE.map((entry): Mutant => ({ ...entry, class: 'consensus', protocol: 'upgrade' })),
];
