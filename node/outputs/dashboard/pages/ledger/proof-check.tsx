/** Fetches a proof and verifies its work, signature and Merkle branch in the browser, using only headers. */
import { useEffect, useRef, useState } from 'react';
import { AGGREGATOR, accountFromName, GRID_NAME } from '../../../../chain/protocol/accounts.ts';
import type { ParamsInput } from '../../../../daemon/rpc/schema/methods.ts';
import { useDisplayName } from '../../app/names.ts';
import { describeFailure, HashLink, Notice } from '../../app/parts.tsx';
import { count } from '../../format.ts';
import { messages } from '../../messages.ts';
import { call, RpcFailure } from '../../rpc/client.ts';
import type { AskedItem } from './asked-item.ts';
import type { Facts } from './facts.ts';
import { Values } from './values.tsx';
import type { ProofVerdict } from './verify.ts';

const text = messages.ledger;
/** Number of following headers that are also verified, as confirmations. */
const FOLLOWING = 6;

type Asked = ParamsInput<'chain_getProof'>;

/** Only the node knows which member a home's other names mean. */
async function findAccount(name: string): Promise<number> {
  if (name.toLowerCase() === GRID_NAME) return AGGREGATOR;
  return (
    accountFromName(name.toLowerCase()) ?? accountFromName((await call('prosumer_get', { id: name })).id)!
  );
}

/** The request, and the item that its proof must have. State is proven at the tip, like the figures that link here. */
async function prepare(asked: Asked): Promise<[Asked, AskedItem]> {
  const { tradeId, transactionId, settlement, balance } = asked;
  const confirmed = { ...asked, headers: FOLLOWING };
  if (tradeId) return [confirmed, { subject: 'trade', id: tradeId }];
  if (transactionId) return [confirmed, { subject: 'transaction', id: transactionId }];
  if (settlement) {
    const account = await findAccount(String(settlement.member));
    return [confirmed, { subject: 'settlement', step: settlement.step, account }];
  }

  const { height } = await call('chain_getInfo', {});
  if (!balance) return [{ policy: { height } }, { subject: 'policy', height }];

  const account = await findAccount(String(balance.account));
  return [{ balance: { ...balance, height } }, { subject: 'balance', account, height }];
}

type State =
  { at: 'idle' } | { at: 'working' } | { at: 'done'; verdict: ProofVerdict } | { at: 'failed'; why: string };

/** With `keepsFacts`, the last proven facts stay below a tampered proof, for a page that has nothing else. */
export function ProofCheck(given: { asked: Asked; atOnce?: boolean; keepsFacts?: boolean }) {
  const { asked, atOnce = false, keepsFacts = false } = given;
  const [facts, setFacts] = useState<Facts>();
  const [state, setState] = useState<State>({ at: 'idle' });
  const key = JSON.stringify(asked);
  const lastCheck = useRef(0);
  const verify = async (tamper: boolean) => {
    // Answers can overtake each other, and only the last check may show its result.
    const check = ++lastCheck.current;
    const finish = (result: State) => check === lastCheck.current && setState(result);

    setState({ at: 'working' });
    try {
      const [request, item] = await prepare(JSON.parse(key));
      const row = await call('chain_getProof', request);
      const { verifyProof } = await import('./verify.ts');
      finish({ at: 'done', verdict: verifyProof(row, item, { tamper }) });
    } catch (error) {
      finish({ at: 'failed', why: error instanceof RpcFailure ? describeFailure(error) : String(error) });
    }
  };
  // biome-ignore lint/correctness/useExhaustiveDependencies: the key says all about what is asked
  useEffect(() => {
    setState({ at: 'idle' });
    if (atOnce) void verify(false);
  }, [key, atOnce]);

  const verdict = state.at === 'done' ? state.verdict : undefined;
  if (verdict?.ok && verdict.facts !== facts) setFacts(verdict.facts);
  const isTampered = verdict?.ok === false && verdict.changed !== null;

  // The buttons can be the last thing on the screen, so the verdict that one of them asked for is brought into view.
  const proof = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const isAsked = proof.current?.contains(document.activeElement);
    if (isAsked && ['done', 'failed'].includes(state.at)) proof.current?.scrollIntoView({ block: 'nearest' });
  }, [state]);

  return (
    <div className="proof" ref={proof}>
      <p className="steps">
        <button type="button" className="primary" onClick={() => void verify(false)}>
          {text.verify}
        </button>
        <button type="button" onClick={() => void verify(true)}>
          {text.tamper}
        </button>
      </p>
      {state.at === 'working' && <p role="status">{text.verifying}</p>}
      {state.at === 'failed' && <Notice tone="bad">{state.why}</Notice>}
      {verdict && <VerdictView verdict={verdict} />}
      {keepsFacts && isTampered && facts && (
        <>
          <p>{text.provenBefore}</p>
          <Values of={facts} />
        </>
      )}
    </div>
  );
}

function VerdictView({ verdict }: { verdict: ProofVerdict }) {
  const displayName = useDisplayName();
  if (!verdict.ok) {
    return (
      <div role="status" className="notice bad" data-verdict="refused">
        <p>
          <strong>{text.refused}</strong> {text.refusedAt(verdict.where, verdict.message)}
        </p>
        {verdict.changed !== null && <p>{text.changed(verdict.changed)}</p>}
      </div>
    );
  }
  return (
    <div role="status" className="notice good" data-verdict="proven">
      <p>
        <strong>{text.proven}</strong> {text.provenBy(count(verdict.headers), verdict.ms.toFixed(1))}{' '}
        <HashLink what="block" hash={verdict.blockHash} />
      </p>
      <p>
        {verdict.witnesses === null ? (
          text.provenFinal
        ) : (
          <strong>
            {verdict.unprovenQuorum
              ? text.unprovenQuorum(verdict.unprovenQuorum.quorum, verdict.unprovenQuorum.miners)
              : text.notProvenFinal(verdict.witnesses.map(displayName))}
          </strong>
        )}
      </p>
      <Values of={verdict.facts} />
      <p>
        {text.community} <code>{verdict.genesisRoot}</code>
      </p>
    </div>
  );
}
