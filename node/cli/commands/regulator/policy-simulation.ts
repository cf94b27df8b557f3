/** Implements `regulator simulate-policy`; loaded on demand. */
import { resolve } from 'node:path';
import { currencyOf } from '../../../chain/protocol/locale.ts';
import type { ParamsInput, Result } from '../../../daemon/rpc/schema/methods.ts';
import { OBJECTIVE_NAMES } from '../../../daemon/rpc/schema/regulator.ts';
import { readRunningFile } from '../../../inputs/config/running-file.ts';
import { kwhText, moneyText } from '../../../outputs/reports/format.ts';
import { tableLines } from '../../../outputs/reports/terminal/table.ts';
import { MAX_BYTES, readTextFile, rethrowTooLarge } from '../../../platform/files/read-file.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { noteCoveredSteps } from '../../covered-steps.ts';
import type { NodeOptions } from '../../options.ts';
import { printResult } from '../../output.ts';
import { findNode } from '../../target.ts';

type Change = ParamsInput<'regulator_simulatePolicy'>['change'];
type Answer = Result<'regulator_simulatePolicy'>;
type Pair = Answer['kpis'][number];
type Value = string | number | null;

export interface SimulatePolicyArguments extends NodeOptions {
  policy: string;
  from: number;
  to: number | undefined;
}

/** Executing a long chain twice is slow. */
const LEAST_TIMEOUT_S = 600;
/** The text table shows the members whose costs change most. */
const SHOWN_MEMBERS = 10;

/** Parses the argument as an objective name or the path of a partial policy. Throws USAGE. */
export function policyChangeOf(argument: string): Change {
  const objective = OBJECTIVE_NAMES.find((name) => name === argument);
  if (objective !== undefined) return { objective };
  try {
    return JSON.parse(readTextFile(argument, MAX_BYTES.settings)) as Change;
  } catch (cause) {
    rethrowTooLarge(cause, 'USAGE');
    throw new WattmeshError({
      code: 'USAGE',
      message: `"${argument}" is neither an objective nor a readable JSON file: ${(cause as Error).message}`,
      remedy: `use one of ${OBJECTIVE_NAMES.join(', ')}, or a file such as {"objective": "none", "tariff": {"vatBps": 1000}}`,
      cause,
    });
  }
}

const textOf = (value: Value): string | null => (value === null ? null : String(value));

function valueText(unit: string, value: Pair['actual'], currency: string): string {
  if (value === null) return '-';
  if (unit === 'nanoEUR') return `${moneyText(value)} ${currency}`;
  if (unit === 'Wh') return `${kwhText(Number(value))} kWh`;
  return unit === 'share' || unit === 'ratio' ? Number(value).toFixed(4) : value;
}

function subtract(unit: string, simulated: string, actual: string): string {
  const isExact = unit === 'nanoEUR' || unit === 'Wh';
  return String(isExact ? BigInt(simulated) - BigInt(actual) : Number(simulated) - Number(actual));
}

function rowOf(
  name: string,
  unit: string,
  pair: { actual: Value; simulated: Value },
  currency: string,
): string[] {
  const actual = textOf(pair.actual);
  const simulated = textOf(pair.simulated);
  const format = (value: string | null): string => valueText(unit, value, currency);
  const differs = actual !== null && simulated !== null && actual !== simulated;
  return [name, format(actual), format(simulated), differs ? format(subtract(unit, simulated, actual)) : ''];
}

function sumRows(answer: Answer, currency: string): string[][] {
  const { suspensions } = answer;
  const suspended = { actual: suspensions.actual.length, simulated: suspensions.simulated.length };
  return [
    ['objective', answer.policy.actual.objective, answer.policy.simulated.objective, ''],
    rowOf('fund', 'nanoEUR', answer.fundNanoEur, currency),
    rowOf('bonuses', 'nanoEUR', answer.bonusesNanoEur, currency),
    rowOf('penalties', 'nanoEUR', answer.penaltiesNanoEur, currency),
    rowOf('members with a bonus', 'count', answer.rewarded, currency),
    rowOf('members with a penalty', 'count', answer.penalised, currency),
    rowOf('suspensions', 'count', suspended, currency),
    ...answer.kpis.map((row) => rowOf(row.key.replace(/(Wh|NanoEur)$/, ''), row.unit, row, currency)),
  ];
}

const factor = (bps: number): string => (bps / 10_000).toFixed(2);
const magnitude = (text: string): bigint => BigInt(text.replace('-', ''));

function memberRows({ members }: Answer): string[][] {
  return [...members]
    .sort((a, b) => Number(magnitude(b.changeNanoEur) - magnitude(a.changeNanoEur)))
    .slice(0, SHOWN_MEMBERS)
    .map(({ member, changeNanoEur, actual, simulated }) => [
      member,
      moneyText(actual.billNanoEur),
      moneyText(simulated.billNanoEur),
      moneyText(changeNanoEur),
      `${actual.rewardCount}/${actual.penaltyCount} ${factor(actual.bonusBps)}/${factor(actual.penaltyBps)}`,
      `${simulated.rewardCount}/${simulated.penaltyCount} ${factor(simulated.bonusBps)}/${factor(simulated.penaltyBps)}`,
      String(simulated.suspensions),
    ]);
}

function linesOf(answer: Answer): string[] {
  const { settledSteps, fromStep, toStep, blocks, exact, refused } = answer;
  const currency = currencyOf(answer.policy.actual.tariff.local);
  const steps = toStep === null ? 'no step is settled yet' : `steps ${fromStep} to ${toStep}`;
  return [
    `${steps}: ${settledSteps} settled steps, ${blocks} blocks replayed`,
    exact
      ? 'replay with the actual policy matches the state root of the chain'
      : 'WARNING: replay with the actual policy does not match the state root of the chain',
    'Orders, negotiated trades and readings are replayed unchanged: members do not react to the simulated policy.',
    'Under another objective, announced levies and rewards are left out; `simulate compare` includes them.',
    '',
    ...tableLines(['', '>ACTUAL', '>SIMULATED', '>DIFFERENCE'], sumRows(answer, currency)),
    '',
    ...tableLines(
      [
        'MEMBER',
        `>COST ${currency}`,
        '>SIMULATED',
        '>DIFFERENCE',
        '>COUNTS, FACTORS',
        '>SIMULATED',
        '>SUSPENDED',
      ],
      memberRows(answer),
    ),
    ...(answer.members.length > SHOWN_MEMBERS ? [`all ${answer.members.length} members: --json`] : []),
    ...refused.map(
      ({ code, count }) => `rejected under the simulated policy: ${count} transactions, ${code}`,
    ),
  ];
}

/** Throws USAGE, NODE_NONE, GENESIS_MISSING, RPC_INVALID_PARAMS, POLICY_REPLAY_TOO_LARGE, POLICY_REPLAY_BUSY. */
export async function simulatePolicy(args: SimulatePolicyArguments): Promise<void> {
  const { policy, from, to, timeout, ...options } = args;
  const asked = {
    change: policyChangeOf(policy),
    fromStep: from,
    toStep: to,
  };
  const dataDir = args['data-dir'];
  const isDown =
    args.rpc === undefined && dataDir !== undefined && readRunningFile(resolve(dataDir)) === null;
  const answer = isDown
    ? await (await import('./policy-folder.ts')).simulatePolicyInFolder(resolve(dataDir), asked)
    : await (await findNode({ ...options, timeout: Math.max(timeout, LEAST_TIMEOUT_S) })).client.call(
        'regulator_simulatePolicy',
        asked,
      );
  printResult(args.json, answer, () => linesOf(answer));
  noteCoveredSteps(asked, answer);
}
