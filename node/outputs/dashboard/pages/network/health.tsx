/** Health of this node: its own checks, its meter broker and the oracles. */
import { Await, Table } from '../../app/parts.tsx';
import { calendar, count } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';
import { useTestnet } from '../../rpc/testnet.ts';
import { DETAILS_PACE } from './details-pace.ts';

const text = messages.network;

interface Check {
  readonly name: string;
  readonly ok: boolean;
  readonly detail: string;
}

export function Health() {
  const health = useRpc('node_health', {}, DETAILS_PACE);
  const stall = useTestnet().data?.finalityStall;
  const others = [...useMeterChecks(), ...useOracleChecks()];
  return (
    <Await query={health}>
      {({ checks, ready, warnings = [] }) => {
        const split = warnings.filter(({ code }) => code === 'NETWORK_SPLIT');
        const rows = [
          ...split.map(({ message }) => ({ name: 'network', ok: false, detail: message })),
          ...(stall ? [{ name: 'finality', ok: false, detail: stall.message }] : []),
          ...checks,
          ...others,
        ];
        const summary = rows.every(({ ok }) => ok) ? text.ready : text.readyButFailing;
        return (
          <>
            <p>{ready ? summary : text.notReady}</p>
            <Table
              caption={text.health}
              rows={rows}
              keyOf={({ name }) => name}
              columns={[
                { title: text.part, cell: ({ name }) => text.parts[name] ?? name },
                {
                  title: text.state,
                  cell: ({ ok }) => (
                    <span className={ok ? 'state up' : 'state down'}>{ok ? text.works : text.fails}</span>
                  ),
                },
                { title: text.detail, wrap: true, cell: ({ detail }) => detail },
              ]}
            />
          </>
        );
      }}
    </Await>
  );
}

function useMeterChecks(): Check[] {
  const { data } = useRpc('meters_list', {}, DETAILS_PACE);
  if (data === undefined || data.broker === null) return [];
  const latest = data.meters.map(({ latest: reading }) => reading?.atMs ?? 0);
  const heard = latest.filter((atMs) => atMs > 0).length;
  return [
    { name: 'broker', ok: data.isConnected, detail: data.broker },
    {
      name: 'meters',
      ok: heard === data.meters.length,
      detail: heard === 0 ? text.metersSilent : text.metersHeard(count(heard), calendar(Math.max(...latest))),
    },
  ];
}

/** Checks the observations of the newest cleared step, since the delivering step may not be cleared yet. */
function useOracleChecks(): Check[] {
  const { data: now } = useRpc('market_getStep', {}, DETAILS_PACE);
  const waits = now !== undefined && now.isObserved === null && now.step > 0;
  const before = useRpc(
    'market_getStep',
    { step: (now?.step ?? 1) - 1 },
    { ...DETAILS_PACE, enabled: waits },
  );
  const step = waits ? before.data : now;
  if (step === undefined) return [];
  if (step.isObserved === null) return [{ name: 'oracles', ok: true, detail: text.notCleared }];

  const detail = step.isObserved ? text.observed(count(step.step)) : text.notObserved(count(step.step));
  return [{ name: 'oracles', ok: step.isObserved, detail }];
}
