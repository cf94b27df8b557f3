/** Map of the members and of a step's flows between their neighbourhoods. */

import { useMemo } from 'react';
import { hasHousehold } from '../../../../chain/protocol/households.ts';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { AccountLink, Await, Panel, StepChoice, Table } from '../../app/parts.tsx';
import { Lacking } from '../../app/unknown.tsx';
import { setQuery, stepOf, usePageQuery } from '../../app/urls.ts';
import { power } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useOpeningStep } from '../../rpc/ended.ts';
import { type Member, useMembers } from '../../rpc/members.ts';
import { useRpc } from '../../rpc/queries.ts';
import { useTrades } from '../../rpc/trades.ts';
import { CommunityMap } from './community-map.tsx';
import { flowsOf, type ZoneFlow } from './flows.ts';
import { zonesOf } from './zones.ts';

const text = messages.map;

export default function MapPage() {
  const members = useMembers();
  const households = useMemo(() => members.data?.filter(hasHousehold) ?? [], [members.data]);
  const info = useRpc('chain_getInfo', {});
  const contract = useRpc('market_listTrades', { kind: 'P2P', limit: 1 });
  const fill = useRpc('market_listTrades', { kind: 'AUCTION', limit: 1 });
  const query = usePageQuery();
  const opening = useOpeningStep();
  return (
    <>
      <h1>{text.title}</h1>
      <Await query={members}>
        {() => {
          const latest = Math.max(0, info.data?.step ?? 0);
          // Default to the newest step with trades between members: there is no surplus at night.
          const traded = [contract, fill].map(({ data }) => data?.items[0]?.step ?? 0);
          const step = stepOf(query, latest) ?? opening ?? Math.min(latest, Math.max(...traded));
          return (
            <div data-rows={`/map?step=${step}`}>
              <StepChoice step={step} latest={latest} followsLatest />
              <StepMap members={households} step={step} />
            </div>
          );
        }}
      </Await>
    </>
  );
}

function StepMap({ members, step }: { members: readonly Member[]; step: number }) {
  const state = useRpc('market_getStep', { step });
  return <Await query={state}>{(data) => <Neighbourhoods members={members} step={data} />}</Await>;
}

function Neighbourhoods(given: { members: readonly Member[]; step: Result<'market_getStep'> }) {
  const { members, step } = given;
  const query = usePageQuery();
  const trades = useTrades(step);
  const zones = useMemo(() => zonesOf(members), [members]);
  const flows = useMemo(() => flowsOf(members, trades.data ?? []), [members, trades.data]);
  // An address that names no neighbourhood of this community shows them all.
  const chosen = [...zones.keys()].find((zone) => String(zone) === query.get('zone')) ?? null;
  const shown = chosen === null ? members : members.filter(({ neighbourhood }) => neighbourhood === chosen);
  const nameOf = (zone: number) => zones.get(zone)?.name ?? text.zone(zone);
  return (
    <div className="grid">
      <Panel title={text.picture} tall>
        <Lacking what={messages.live.stepTrades} requests={[trades]} />
        <CommunityMap
          members={members}
          zones={zones}
          flows={flows}
          chosen={chosen}
          onChoose={(zone) => setQuery({ zone: zone === null ? null : String(zone) }, 'replace')}
        />
      </Panel>
      <Panel title={text.flows}>
        <Await query={trades}>{() => <FlowTable flows={flows} nameOf={nameOf} />}</Await>
      </Panel>
      <Panel title={chosen === null ? text.members : `${text.members}: ${nameOf(chosen)}`}>
        <Table
          caption={text.members}
          rows={shown}
          keyOf={({ id }) => id}
          columns={[
            { title: messages.market.member, cell: ({ id }) => <AccountLink account={id} /> },
            { title: text.neighbourhood, cell: ({ neighbourhood }) => nameOf(neighbourhood) },
            { title: text.pv, numeric: true, cell: ({ pvWp }) => power(pvWp) },
            { title: text.battery, unit: 'kWh', value: ({ batteryWh }) => batteryWh },
            { title: text.balance, unit: '€', value: ({ balanceNanoEur }) => balanceNanoEur },
          ]}
        />
      </Panel>
    </div>
  );
}

function FlowTable({ flows, nameOf }: { flows: readonly ZoneFlow[]; nameOf: (zone: number) => string }) {
  return (
    <Table
      caption={text.flows}
      rows={flows}
      keyOf={({ from, to }) => `${from}>${to}`}
      empty={text.noFlows}
      columns={[
        { title: messages.live.from, cell: ({ from }) => nameOf(from) },
        { title: messages.live.to, cell: ({ to }) => nameOf(to) },
        { title: messages.live.energy, unit: 'kWh', value: ({ energyWh }) => energyWh },
        { title: messages.market.fee, unit: '€', value: ({ feeNanoEur }) => String(feeNanoEur) },
      ]}
    />
  );
}
