/** Handler of `prosumer_getDecisions`: the household agent's decisions and their reasons. */

import { resolve } from 'node:path';
import { hasHousehold } from '../../chain/protocol/households.ts';
import { nodeFolder } from '../../inputs/community/folder.ts';
import { dataFolder } from '../../inputs/config/data-folder.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { genesisOf, type NodeAccess, tipState } from '../access/node-access.ts';
import { readDecisionFile } from '../roles/member/decision-file.ts';
import {
  describeNegotiation,
  describePlan,
  type RecordedTalk,
  type StepRecord,
} from '../roles/member/decision-record.ts';
import { addTradeIds } from '../roles/member/decision-trades.ts';
import { invalidParams } from '../rpc/errors.ts';
import type { Params, Result } from '../rpc/schema/methods.ts';
import { listTestnetHomes } from './names.ts';
import { asOf, limitToRun, nameOf, type Queries, requireAccount } from './queries.ts';
import { listTrades } from './trades.ts';

type Decisions = Result<'prosumer_getDecisions'>;
type Selection = Params<'prosumer_getDecisions'>;

/** More than a member's contracts in one step. */
const MAX_TRADES = 500;

/** Selects up to `limit` items, oldest first: the first ones from `fromStep`, or the latest if it is absent. */
function selectPage<T extends { readonly step: number }>(
  all: readonly T[],
  { fromStep, untilStep = Number.POSITIVE_INFINITY, limit }: Selection,
): { items: readonly T[]; complete: boolean } {
  const wanted = all.filter(({ step }) => step >= (fromStep ?? 0) && step < untilStep);
  const items = fromStep === undefined ? wanted.slice(-limit) : wanted.slice(0, limit);
  return { items, complete: wanted.length <= limit };
}

function noAgentError(message: string): WattmeshError {
  return new WattmeshError({
    code: 'HOUSEHOLD_DISABLED',
    message,
    remedy: 'query a member node with a household; "wattmesh member status" shows whether it is admitted',
  });
}

function askAgent(access: NodeAccess, params: Selection): Decisions {
  const { agent } = access;
  if (agent === null) throw noAgentError('this node runs no household agent');

  const { kind } = params;
  const steps = selectPage(kind === 'negotiation' ? [] : agent.decisions(), params);
  const negotiations = selectPage(kind === 'step' ? [] : agent.negotiations(), params);
  return {
    steps: steps.items.map(describePlan),
    negotiations: negotiations.items.map(describeNegotiation),
    ...(agent.controllerTally && { controller: { ...agent.controllerTally } }),
    complete: steps.complete && negotiations.complete,
    asOf: asOf(access),
  };
}

/** Finds the record of a home of the stopped testnet. Throws PROSUMER_NOT_FOUND, HOUSEHOLD_DISABLED. */
function findRecord(access: NodeAccess, home: string | undefined): { account: number; path: string } {
  const { dataDir, config } = access;
  const account = home === undefined ? config.member : requireAccount(access, home);
  if (account === null) throw noAgentError('this node runs no household agent');
  if (account === config.member) return { account, path: dataFolder(dataDir).decisions };

  const node = listTestnetHomes(access).find(({ member }) => member === nameOf(account))?.node;
  if (node === undefined || config.lab === null) throw noAgentError(`${home} is not a home of this testnet`);
  return { account, path: dataFolder(nodeFolder(resolve(dataDir, config.lab), node)).decisions };
}

/** The ranges of steps that have no whole record. */
function listMissingSteps(
  records: readonly StepRecord[],
  range: { fromStep: number; untilStep: number },
): NonNullable<Decisions['missingSteps']> {
  const whole = records.filter(({ isWhole, step }) => isWhole && step < range.untilStep);
  const missing: NonNullable<Decisions['missingSteps']> = [];

  let { fromStep } = range;
  for (const untilStep of [...whole.map(({ step }) => step), range.untilStep]) {
    if (fromStep < untilStep) missing.push({ fromStep, untilStep });
    fromStep = Math.max(fromStep, untilStep + 1);
  }
  return missing;
}

/** Adds the trades' ids to a page. They are matched on whole steps, because a page may begin within a dialogue. */
async function linkTrades(
  queries: Queries,
  member: string,
  { records, page }: { records: readonly StepRecord[]; page: readonly RecordedTalk[] },
): Promise<RecordedTalk[]> {
  const shown = new Set(page);
  const linked: RecordedTalk[] = [];

  for (const { step, negotiations } of records) {
    if (!negotiations.some((talk) => shown.has(talk))) continue;

    const { items } = await listTrades(queries, {
      step,
      member,
      kind: 'P2P',
      order: 'asc',
      limit: MAX_TRADES,
    });
    linked.push(...addTradeIds(member, negotiations, items).filter((_, i) => shown.has(negotiations[i]!)));
  }
  return linked;
}

/** Answers from what a home recorded while the testnet ran. */
async function readRecord(queries: Queries, params: Selection): Promise<Decisions> {
  const { access } = queries;
  const { kind, fromStep = 0, untilStep = Number.POSITIVE_INFINITY } = params;
  const { account, path } = findRecord(access, params.home);
  if (!hasHousehold(tipState(access).member(account)))
    throw noAgentError(`${nameOf(account)} only mines, and runs no household agent`);

  const records = [...readDecisionFile(path)];
  const plans = kind === 'negotiation' ? [] : records.flatMap(({ plan }) => plan ?? []);
  const talks = kind === 'step' ? [] : records.flatMap(({ negotiations }) => negotiations);
  const steps = selectPage(plans, params);
  const negotiations = selectPage(talks, params);
  const controller = records.at(-1)?.controller;

  const firstStep = account < genesisOf(access).members.length ? 0 : (records[0]?.step ?? 0);
  const settledSteps = limitToRun(access, tipState(access).market().nextToSettle - 1) + 1;

  return {
    steps: [...steps.items],
    negotiations: await linkTrades(queries, nameOf(account), { records, page: negotiations.items }),
    ...(controller && { controller }),
    missingSteps: listMissingSteps(records, {
      fromStep: Math.max(firstStep, fromStep),
      untilStep: Math.min(settledSteps, untilStep),
    }),
    complete: steps.complete && negotiations.complete,
    asOf: asOf(access),
  };
}

export function getDecisions(queries: Queries, params: Selection): Decisions | Promise<Decisions> {
  const { access } = queries;
  if (access.config.review) return readRecord(queries, params);

  if (params.home !== undefined)
    throw invalidParams('home: a running node knows only its own decisions; ask the node of that home');
  return askAgent(access, params);
}
