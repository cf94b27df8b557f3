/** Negotiation log: quantities, prices, partners and reasons, including why others were not chosen. */

export type NegotiationDecisionKind =
  | 'intent'
  | 'abstain'
  | 'wait'
  | 'propose'
  | 'counter'
  | 'accept'
  | 'reject'
  | 'contract'
  | 'included'
  | 'excluded'
  | 'void'
  | 'answer'
  | 'lapsed'
  | 'ignore'
  | 'fault'
  | 'end';

/** One decision as plain data. */
export interface NegotiationDecision {
  readonly atMs: number;
  readonly step: number;
  readonly kind: NegotiationDecisionKind;
  /** The other member, or null. */
  readonly account: number | null;
  /** Names the dialogue within the step, alike for both members; absent outside a dialogue. */
  readonly dialogue?: string;
  readonly energyWh: number | null;
  readonly priceMicroEurPerKwh: number | null;
  readonly reason: string;
  /** Members that were not chosen, and why; at most 8. */
  readonly others: readonly { readonly account: number; readonly reason: string }[];
}

export const MAX_DECISIONS = 256;
export const MAX_OTHERS = 8;
const MAX_REASON_CHARACTERS = 200;

export interface DecisionLog {
  add(
    decision: Pick<NegotiationDecision, 'kind' | 'reason'> & Partial<NegotiationDecision>,
  ): NegotiationDecision;
  /** Oldest first; the oldest entries are evicted. */
  all(): readonly NegotiationDecision[];
}

const shorten = (text: string) =>
  text.length > MAX_REASON_CHARACTERS ? `${text.slice(0, MAX_REASON_CHARACTERS - 1)}…` : text;

export function createDecisionLog(step: number, nowMs: () => number): DecisionLog {
  const decisions: NegotiationDecision[] = [];

  return {
    add(given) {
      const decision: NegotiationDecision = {
        account: null,
        energyWh: null,
        priceMicroEurPerKwh: null,
        ...given,
        atMs: nowMs(),
        step,
        reason: shorten(given.reason),
        others: (given.others ?? []).slice(0, MAX_OTHERS).map((other) => ({
          account: other.account,
          reason: shorten(other.reason),
        })),
      };

      decisions.push(decision);
      if (decisions.length > MAX_DECISIONS) decisions.shift();
      return decision;
    },
    all: () => decisions,
  };
}
