/** Summarises the genesis terms for founders to review before they start. */

import { quorumOf } from '../../../chain/consensus/finality.ts';
import { countMemberLimit } from '../../../chain/market/limits.ts';
import { MIN_REPORTS } from '../../../chain/market/observations.ts';
import { computeUncutPrices, followsWholesale } from '../../../chain/market/tariff.ts';
import { deliveryStartMs } from '../../../chain/market/windows.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { genesisVersion, rulesOfVersion } from '../../../chain/protocol/versions.ts';
import { founderRoles } from '../../../daemon/setup/founding/accept.ts';
import type { Founding } from '../../../daemon/setup/founding/genesis.ts';
import { localTimeText } from '../../../daemon/setup/founding/schedule.ts';
import type { HomeConfig } from '../../../inputs/config/node-config.ts';
import { unalignedBands } from '../../../inputs/tariffs/alignment.ts';
import { describeTariff, perKwhText } from '../../../inputs/tariffs/describe.ts';
import { moneyText, priceText, timeText } from '../../../outputs/reports/format.ts';
import { fieldLines, tableLines } from '../../../outputs/reports/terminal/table.ts';

export const homeText = ({ connectionW, pvWp, batteryWh }: HomeConfig): string =>
  [
    `${connectionW / 1000} kW connection`,
    ...(pvWp > 0 ? [`${pvWp / 1000} kWp PV`] : []),
    ...(batteryWh > 0 ? [`${batteryWh / 1000} kWh battery`] : []),
  ].join(', ');

/** European day-ahead markets have reached this price. */
const SPIKE_EUR_PER_MWH = 900;

function warningsOf({ genesis, requests }: Founding, nowMs: number): string[] {
  const { regulatorThreshold, regulators, policy, params } = genesis;
  const { location } = requests[0]!.terms;
  const fallback = rulesOfVersion(genesisVersion(genesis)).toleratesMissingOracle
    ? "without two that agree, bills use the previous day's prices"
    : `without ${MIN_REPORTS} reports, bills use the last price for ${params.observationMaxAgeSteps} steps, then ${priceText(params.defaultWholesaleMicroEurPerKwh)} EUR/kWh`;
  const stated = computeUncutPrices(genesis, policy.tariff, {
    step: 0,
    wholesaleMicroEurPerKwh: 1000 * SPIKE_EUR_PER_MWH,
  });
  const spike = stated && perKwhText(stated.buyMicroEurPerKwh, requests[0]!.terms.currency);
  const unaligned = unalignedBands(policy.tariff.bands, params.stepNominalMs);
  const candidates: [applies: boolean, text: string][] = [
    [regulatorThreshold === 1, 'one regulator key alone can change tariffs, members and balances'],
    [
      regulatorThreshold === regulators.length,
      'losing one regulator key would block all regulator decisions for good',
    ],
    [
      requests.filter(({ address }) => address !== null).length === 1,
      'only one founder has an address: while that node is down, the others cannot reach each other',
    ],
    [
      followsWholesale(policy.tariff),
      `the tariff follows wholesale prices. Every oracle needs a price source (docs/guides/prices.md); ${fallback}`,
    ],
    [spike !== null, `at ${SPIKE_EUR_PER_MWH} EUR/MWh the chain would bill less than the tariff's ${spike}`],
    [unaligned !== null, `${unaligned?.message}; ${unaligned?.remedy}`],
    [location === undefined, 'the community file has no location, so PV forecasts may use an estimate'],
    [
      nowMs > deliveryStartMs(genesis, 0),
      'billing has already started; energy counts only from the first reading of a meter',
    ],
  ];
  return candidates.filter(([applies]) => applies).map(([, text]) => text);
}

export function summaryOf(founding: Founding, nowMs: number) {
  const { genesis, genesisHash, plan, requests } = founding;
  const { calendarStartMs, stepMs, spacingMs, sealedOrders } = genesis.params;
  return {
    genesisHash,
    rehearsal: plan.rehearsal !== null,
    terms: requests[0]!.terms,
    calendarStartMs,
    firstStepAtMs: deliveryStartMs(genesis, 0),
    stepMs,
    spacingMs,
    sealedOrders,
    memberLimit: countMemberLimit(genesis.params, genesis.members.length),
    regulatorThreshold: genesis.regulatorThreshold,
    members: requests.map(({ name, home, address, keys }, member) => ({
      member: accountName(member),
      name,
      key: keys.account,
      roles: founderRoles(founding, member),
      address,
      home,
    })),
    withoutNode: (plan.withoutNode ?? []).map((entry, i) => ({
      member: accountName(requests.length + i),
      ...entry,
    })),
    warnings: warningsOf(founding, nowMs),
  };
}

export function summaryLines({ genesis }: Founding, summary: ReturnType<typeof summaryOf>): string[] {
  const { name, timeZone, currency, stepMinutes, policy } = summary.terms;
  const { miners, regulators, oracles, params } = genesis;
  const money = (nanoEur: string | bigint) => `${moneyText(String(nanoEur))} ${currency}`;
  const banner = summary.rehearsal
    ? [
        `*** REHEARSAL, NOT FOR REAL BILLS: ${stepMinutes} minutes pass in ${summary.stepMs / 1000} s, from ${timeText(summary.firstStepAtMs)} ***`,
        '',
      ]
    : [];
  return [
    ...banner,
    ...fieldLines([
      ['community', `${name}, members only`],
      ['billing starts', `${localTimeText(summary.calendarStartMs, timeZone).replace('T', ' ')} ${timeZone}`],
      ['steps', `${stepMinutes} minutes, ${summary.rehearsal ? 'rehearsal' : 'real'} calendar`],
      ...describeTariff(genesis.policy.tariff),
      ['policy', policy],
      ['fund grant', money(genesis.grantNanoEur)],
      [
        'orders',
        params.sealedOrders ? `sealed, deposit ${money(params.depositNanoEur)}` : 'open, no deposit',
      ],
      ['blocks', `about every ${params.spacingMs / 1000} s, author spacing on`],
      ['finality', `${quorumOf(miners.length)} of ${miners.length} miners`],
      [
        'admissions',
        `${summary.memberLimit - genesis.members.length} more in the chain's life; this cannot be raised`,
      ],
      ['regulator', `${genesis.regulatorThreshold} of ${regulators.length} keys`],
      ['oracles', `${oracles.length}, no simulated prices`],
      ['meters', 'MQTT, never simulated'],
    ]),
    '',
    ...tableLines(
      ['member', 'name', 'roles', 'home', '>credit limit', 'address'],
      [
        ...summary.members,
        ...summary.withoutNode.map((entry) => ({ ...entry, roles: ['no node'], address: null })),
      ].map(({ member, name, roles, home, address }) => [
        member,
        name,
        roles.filter((role) => role !== 'prosumer').join(', '),
        homeText(home),
        money(home.creditLimitNanoEur),
        address ?? '-',
      ]),
    ),
    '',
    ...summary.warnings.flatMap((text) => [`warning: ${text}`, '']),
    ...banner,
    `Genesis hash: ${summary.genesisHash}`,
  ];
}
