/** The energy of one step, from sellers to buyers. */
import { useMemo } from 'react';
import { Link } from 'wouter';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { sumBy } from '../../../../platform/util/sums.ts';
import { COLOURS } from '../../../charts/palette.ts';
import { useDisplayName } from '../../app/names.ts';
import { AccountLink, Await, HashLink } from '../../app/parts.tsx';
import { ledgerHref, settlementHref } from '../../app/urls.ts';
import { Chart } from '../../charts/chart.tsx';
import { Legend } from '../../charts/legend.tsx';
import { Sankey } from '../../charts/sankey.tsx';
import { calendar, energy, share } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';
import { useTrades } from '../../rpc/trades.ts';
import { flowsOfTrades, nettingOf, type StepFlow } from './step-flows.ts';

const text = messages.live;
/** Maximum accounts on each side of the diagram. */
const MOST = 14;
const KIND_COLOURS = {
  P2P: COLOURS.p2p,
  AUCTION: COLOURS.auction,
  NETTING: COLOURS.netting,
  GRID_SELL: COLOURS.gridExport,
  GRID_BUY: COLOURS.gridImport,
} as const;

type Step = Result<'market_getStep'>;

export function EnergyFlows({ step }: { step: number }) {
  const state = useRpc('market_getStep', { step });
  return (
    <Await query={state}>
      {(data) => (
        <>
          <p>
            <strong>{calendar(data.calendarMs)}</strong>, {messages.phases[data.phase]}
          </p>
          <Flows step={data} />
          <BalanceCheck step={data} />
        </>
      )}
    </Await>
  );
}

function Flows({ step }: { step: Step }) {
  const trades = useTrades(step);
  const isNetted = (step.outcome?.nettedWh ?? 0) > 0;
  const block = useRpc(
    'chain_getBlock',
    { hash: step.settlementBlockHash },
    { enabled: isNetted, fresh: 'never' },
  );
  const flows = useMemo(() => {
    const netting = nettingOf(block.data?.receipts?.settlements ?? [], step.step);
    return flowsOfTrades([...(trades.data ?? []), ...(isNetted ? netting : [])], MOST);
  }, [trades.data, block.data, step.step, isNetted]);
  const picture = () => <Picture step={step} flows={flows} />;
  return (
    <Await query={trades}>{() => (isNetted ? <Await query={block}>{picture}</Await> : picture())}</Await>
  );
}

function Picture({ step, flows }: { step: Step; flows: readonly StepFlow[] }) {
  const nameOf = useDisplayName();

  // Netted energy is drawn twice: into the pool and out of it.
  const total = sumBy(flows, ({ kind, energyWh }) => (kind === 'NETTING' ? energyWh / 2 : energyWh));
  if (total === 0) return <p className="quiet">{step.settled ? text.nothing : text.noTrades}</p>;
  const from = (flow: StepFlow) => (flow.from === null ? text.sellers : nameOf(flow.from));
  const to = (flow: StepFlow) => (flow.to === null ? text.buyers : nameOf(flow.to));
  const hrefOf = ({ kind, receipts }: StepFlow) => {
    if (kind === 'NETTING') {
      return receipts.length === 1
        ? settlementHref(step.step, receipts[0]!)
        : ledgerHref('block', step.settlementBlockHash!);
    }
    return receipts.length === 1
      ? ledgerHref('trade', receipts[0]!)
      : `/market?step=${step.step}&kind=${kind}`;
  };
  const kinds = [...new Set(flows.map(({ kind }) => kind))];
  return (
    <Chart
      caption={text.flowsCaption}
      rows={flows}
      columns={[
        { title: text.kind, cell: ({ kind }) => messages.kinds[kind] },
        {
          title: text.from,
          cell: (flow) => (flow.from === null ? from(flow) : <AccountLink account={flow.from} />),
        },
        { title: text.to, cell: (flow) => (flow.to === null ? to(flow) : <AccountLink account={flow.to} />) },
        { title: text.energy, unit: 'kWh', value: ({ energyWh }) => energyWh },
        { title: text.share, numeric: true, cell: ({ energyWh }) => share((10_000 * energyWh) / total) },
        {
          title: messages.market.receipt,
          cell: (flow) =>
            flow.kind === 'NETTING' ? (
              <Link href={hrefOf(flow)}>{messages.ledger.settlements}</Link>
            ) : flow.receipts.length === 1 ? (
              <HashLink what="trade" hash={flow.receipts[0]!} />
            ) : (
              <Link href={hrefOf(flow)}>{text.tradesCounted(String(flow.receipts.length || ''))}</Link>
            ),
        },
      ]}
    >
      <Sankey
        label={text.flows}
        show={energy}
        flows={flows.map((flow) => ({
          from: from(flow),
          to: to(flow),
          value: flow.energyWh,
          colour: KIND_COLOURS[flow.kind],
          title: `${from(flow)} → ${to(flow)}: ${energy(flow.energyWh)}, ${messages.kinds[flow.kind]}`,
          href: hrefOf(flow),
        }))}
      />
      <Legend entries={kinds.map((kind) => ({ name: messages.kinds[kind], colour: KIND_COLOURS[kind] }))} />
    </Chart>
  );
}

/** Whether a settled step's sales equal its purchases. */
function BalanceCheck({ step }: { step: Step }) {
  const kpis = useRpc(
    'community_getKpis',
    { fromStep: step.step, toStep: step.step },
    { enabled: step.settled },
  );
  if (!step.settled || kpis.data === undefined) return null;
  const { residualWh } = kpis.data;
  if (residualWh === 0) return <p className="quiet">{text.stepSound}</p>;
  return <p className="notice bad">{text.stepUnsound(energy(residualWh))}</p>;
}
