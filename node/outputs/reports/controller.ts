/** What a controller plug-in did, and what it changed for the homes that ran it. */
import type { ControllerTally } from '../../home/agent/controller/interface.ts';
import { countText } from '../../platform/util/text.ts';
import type { Table } from '../charts/spec.ts';
import { smallAmountText } from './format.ts';

/** Decimal. Bills less incentives and the value of the energy that stores gained. */
export interface ControllerCosts {
  costNanoEur: string;
  costWithoutNanoEur: string;
}

export interface ControllerEffect extends ControllerCosts {
  currency: string;
  /** Both sides are market-only studies of a testnet's homes. */
  isEstimate: boolean;
  homes: (ControllerCosts & { id: string; name: string })[];
  /** Null: every home ran the controller. */
  others: ControllerCosts | null;
}

export interface ControllerReport extends ControllerTally {
  /** Nodes whose calls are missing from the counts. */
  silentNodes?: string[];
  /** Null: not measured. */
  effect: ControllerEffect | null;
}

/** Such a run is the same as one without a controller, and so are its files. */
export const isIdle = ({ changed, fallbacks }: ControllerTally): boolean => changed + fallbacks === 0;

const findGain = (costs: ControllerCosts): string =>
  String(BigInt(costs.costWithoutNanoEur) - BigInt(costs.costNanoEur));

function describeEffect(effect: ControllerEffect): string {
  const { homes, others, currency, costNanoEur, costWithoutNanoEur, isEstimate } = effect;
  const amount = (nanoEur: string) => `${smallAmountText(nanoEur)} ${currency}`;
  const who = homes.length === 1 ? homes[0]!.name : `its ${homes.length} homes`;
  const income = [costNanoEur, costWithoutNanoEur].some((cost) => cost.startsWith('-'))
    ? '; negative is income'
    : '';

  const gain = others && findGain(others);
  const rest =
    gain === null
      ? ''
      : ` The other homes ${gain.startsWith('-') ? 'lose' : 'gain'} ${amount(gain.replace('-', ''))}.`;
  return `${isEstimate ? 'In a market-only estimate, the' : 'In this run, the'} cost of ${who} is ${amount(costNanoEur)} with it and ${amount(costWithoutNanoEur)} without, stores counted${income}.${rest}`;
}

export function describeController(report: ControllerReport | undefined): string[] {
  if (report === undefined) return [];

  const { name, calls, changed, limited, fallbacks, firstFault, effect, silentNodes = [] } = report;
  const cut = limited > 0 ? ` (${limited} cut to a limit)` : '';
  const failed =
    firstFault === null
      ? 'none failed'
      : `${fallbacks} failed and fell back to the proposal, first for ${firstFault.member} in step ${firstFault.step} (${firstFault.message})`;
  const missing = silentNodes.length > 0 ? ` The calls of ${silentNodes.join(', ')} are unknown.` : '';

  return [
    `Controller ${name}: of ${countText(calls, 'call')}, ${changed} changed the proposal${cut}, and ${failed}.${missing}`,
    ...(effect === null ? [] : [describeEffect(effect)]),
    ...(report.unitWarning === undefined ? [] : [`Warning: ${report.unitWarning}.`]),
  ];
}

export function tabulateController(effect: ControllerEffect): Table {
  const { homes, others, currency } = effect;
  const row = (name: string, costs: ControllerCosts) => [
    name,
    ...[costs.costNanoEur, costs.costWithoutNanoEur, findGain(costs)].map((nanoEur) =>
      smallAmountText(nanoEur),
    ),
  ];

  return {
    columns: ['home', ...['cost with it', 'cost without it', 'gain'].map((name) => `${name} (${currency})`)],
    rows: [
      ...homes.map((home) => row(home.name, home)),
      ...(homes.length > 1 ? [row('these homes together', effect)] : []),
      ...(others ? [row('the other homes', others)] : []),
    ],
  };
}
