/** Sends a storm's writes as a client would, and compares each answer with the chain. */
import { BID } from '../../../node/chain/market/clearing/interface.ts';
import { accountName } from '../../../node/chain/protocol/accounts.ts';
import type { Result } from '../../../node/daemon/rpc/schema/methods.ts';
import type { Findings } from '../../../node/outputs/reports/chain/check.ts';
import { countCauses } from '../../../node/outputs/reports/chain/lost.ts';
import { WattmeshError } from '../../../node/platform/util/errors.ts';
import { blame } from '../../checks/causes.ts';
import type { ScenarioNet, Testnet } from '../../kit/interface.ts';
import type { WriteCounts } from '../scenario.ts';
import type { Write } from './plan.ts';

/** The errors after which the write may have arrived. Any other says that it has not. */
const IN_TRANSIT = ['RPC_TIMEOUT', 'NODE_UNREACHABLE'];
/** The errors that no write deserves. */
const BREAKDOWNS = ['RPC_INTERNAL', 'RPC_BAD_RESPONSE'];

type Mined = Exclude<Result<'chain_getBlock'>['transactions'][number], string>;

interface Receipt {
  id?: string | null;
  step?: number;
  sequence?: number;
}

interface Answer extends Receipt {
  write: Write;
  /** What was asked for, as `describeTerms` finds it in a block. A refused write has no id to look for. */
  terms: string;
  /** That of the error, if the call failed. */
  code?: string;
}

export interface Client {
  net: ScenarioNet;
  contract: Testnet['contract'];
  /** Keeps the payments' references apart from those of an earlier storm on the same testnet. */
  fromHeight: number;
  /** The nodes that can be party to a trade at present. */
  listHomes(): string[];
  answers: Answer[];
}

/** Builds a write's call; null for a cancel on a node that has acknowledged no order. */
function prepareCall(client: Client, write: Write): { terms: string; send(): Promise<Receipt> } | null {
  const { net, answers } = client;
  const { call, member } = net.node(write.node);

  switch (write.do) {
    case 'order': {
      const { side, energyWh, microEurPerKwh } = write;
      return {
        terms: `order of ${member} to ${side} ${energyWh} Wh at ${microEurPerKwh}`,
        send: () => call('market_submitOrder', { side, energyWh, limitMicroEurPerKwh: microEurPerKwh }),
      };
    }
    case 'cancel': {
      const order = answers.findLast(
        (each) => each.write.do === 'order' && each.write.node === write.node && each.id,
      );
      if (order === undefined) return null;

      return {
        terms: `cancel of ${member}'s order ${order.sequence} in step ${order.step}`,
        send: () => call('market_cancelOrder', { id: order.id! }),
      };
    }
    case 'contract': {
      const { node: seller, buyer, energyWh, microEurPerKwh } = write;
      return {
        terms: `negotiated trade of ${member} with ${net.node(buyer).member} for ${energyWh} Wh at ${microEurPerKwh}`,
        send: () => client.contract({ seller, buyer, energyWh, priceMicroEurPerKwh: microEurPerKwh }),
      };
    }
    case 'pay': {
      const account = net.node(write.payer).member!;
      const amountNanoEur = `${write.microEur}000`;
      const reference = `storm-${client.fromHeight}-${answers.length}`;
      const entries = [{ kind: 'payment' as const, account, amountNanoEur, reference }];
      return {
        terms: `payment of ${amountNanoEur} nanoEUR by ${account}`,
        send: () => call('regulator_propose', { action: { kind: 'post', entries } }),
      };
    }
  }
}

/** Replaces the parties' member ids by their nodes' names, which the rest of the log uses. */
function nameParties({ net }: Client, write: Write, terms: string): string {
  const names = [write.node];
  if (write.do === 'contract') names.push(write.buyer);
  if (write.do === 'pay') names.push(write.payer);

  return terms.replace(/p-\d+/g, (id) => names.find((name) => net.node(name).member === id) ?? id);
}

/** Records the answer, and returns a line for the log. */
async function sendOnce(client: Client, write: Write): Promise<string> {
  const prepared = prepareCall(client, write);
  if (prepared === null) return `${write.node} has no order to cancel`;

  const { terms, send } = prepared;
  const shown = nameParties(client, write, terms);
  try {
    const receipt = await send();
    client.answers.push({ ...receipt, write, terms });
    return `${write.node} accepts the ${shown}`;
  } catch (error) {
    if (!(error instanceof WattmeshError)) throw error;
    client.answers.push({ write, terms, code: error.code });
    return `${write.node} answers the ${shown} with ${error.code}`;
  }
}

function listAlternatives({ listHomes }: Client, write: Write): Write[] {
  if (!('adapt' in write && write.adapt)) return [];
  if (write.do === 'order') return [{ ...write, side: write.side === 'buy' ? 'sell' : 'buy' }];

  const partners = listHomes().filter((name) => name !== write.node);
  return partners.flatMap((name) => [
    ...(name === write.buyer ? [] : [{ ...write, buyer: name }]),
    { ...write, node: name, buyer: write.node },
  ]);
}

/** Sends a write, records each answer, and returns the last as a line for the log. */
export async function sendWrite(client: Client, write: Write): Promise<string> {
  let line = await sendOnce(client, write);

  // A home trades on one side of a step, and no plan can know which one its agent has taken.
  for (const alternative of listAlternatives(client, write)) {
    if (client.answers.at(-1)!.code !== 'ORDER_BOTH_SIDES') break;
    line = await sendOnce(client, alternative);
  }
  return line;
}

function describeTerms({ kind, account, step, sequence, payload }: Mined): string {
  if (kind === 'cancel') return `cancel of ${account}'s order ${sequence} in step ${step}`;

  if (kind === 'post') {
    const [entry] = payload.entries as { account: number; amountNanoEur: string }[];
    return `payment of ${entry!.amountNanoEur} nanoEUR by ${accountName(Number(entry!.account))}`;
  }

  const trade = (kind === 'reveal' ? payload.order : payload) as Record<string, number>;
  if (kind === 'contract')
    return `negotiated trade of ${account} with ${accountName(trade.buyer!)} for ${trade.energyWh} Wh at ${trade.priceMicroEurPerKwh}`;
  if (kind !== 'order' && kind !== 'reveal') return kind;

  return `order of ${account} to ${trade.side === BID ? 'buy' : 'sell'} ${trade.energyWh} Wh at ${trade.limitMicroEurPerKwh}`;
}

function findContradiction(
  answer: Answer,
  answers: readonly Answer[],
  chain: readonly (Mined & { terms: string })[],
): string | false {
  const { id, terms, step, code } = answer;
  if (code !== undefined && BREAKDOWNS.includes(code)) return `failed with ${code}`;

  // The terms of a sealed order are in its reveal.
  const mined = chain.find((each) => each.id === id && each.kind !== 'sealedOrder');
  if (mined && (mined.terms !== terms || mined.step !== (step ?? mined.step)))
    return `is in the chain as the ${mined.terms}, for step ${mined.step}`;

  const held = chain.filter((each) => each.terms === terms).length;
  const allowed = answers.filter(
    (each) => each.terms === terms && (each.id || IN_TRANSIT.includes(each.code!)),
  );
  return (
    held > allowed.length && `was ${code ? `answered with ${code}` : 'accepted'}, and the chain holds ${held}`
  );
}

export function countAnswers(answers: readonly Answer[]): WriteCounts {
  const errors = answers.flatMap(({ code }) => code ?? []);
  const unanswered = errors.filter((code) => IN_TRANSIT.includes(code)).length;
  return { accepted: answers.length - errors.length, refused: errors.length - unanswered, unanswered };
}

/** Finds what the chain holds against an answer. Whether it lacks an accepted write is for the rule of delivery. */
export function compareAnswers(answers: readonly Answer[], transactions: readonly Mined[]): Findings {
  const chain = transactions.map((each) => ({ ...each, terms: describeTerms(each) }));
  const wrong = answers.flatMap((answer) => {
    const text = findContradiction(answer, answers, chain);
    return text
      ? { node: answer.write.node, text: `the ${answer.terms} on ${answer.write.node} ${text}` }
      : [];
  });

  const { accepted } = countAnswers(answers);
  const errors = countCauses(answers.flatMap(({ code }) => code ?? [])) || 'none';
  const mined = answers.filter(({ id }) => chain.some((each) => each.id === id)).length;
  return {
    // A refusal can contradict the chain, but shows nothing of delivery.
    observed: accepted,
    evidence: `${accepted} accepted, ${mined} of them in blocks; errors: ${errors}`,
    ...blame(wrong),
    skip: answers.length === 0 ? 'no write was sent' : `no write was accepted: ${errors}`,
  };
}
