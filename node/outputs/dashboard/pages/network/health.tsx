/** Health of this node: its own checks, its meter broker and the oracles. */
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { Await, describeFailure, Table } from '../../app/parts.tsx';
import { calendar, count } from '../../format.ts';
import { messages } from '../../messages.ts';
import type { RpcFailure } from '../../rpc/client.ts';
import { useRpc } from '../../rpc/queries.ts';
import { useTestnet } from '../../rpc/testnet.ts';
import { DETAILS_PACE } from './details-pace.ts';

const text = messages.network;

interface Check {
  readonly name: string;
  readonly ok: boolean;
  /** Nothing is wrong, but nothing was due yet either. */
  readonly isWaiting?: boolean;
  /** It works, but a fault may stop it. */
  readonly isAtRisk?: boolean;
  /** Its request is loading, or has failed. */
  readonly isUnknown?: boolean;
  readonly detail: string;
}

/** Stands in for a check without an answer. A node that lacks the component has no row for it. */
function markUnknown(name: string, error: RpcFailure | null): Check[] {
  if (error?.code === 'LIGHT_DISABLED') return [];
  return [{ name, ok: true, isUnknown: true, detail: error === null ? '' : describeFailure(error) }];
}

export function Health() {
  const health = useRpc('node_health', {}, DETAILS_PACE);
  const stall = useTestnet().data?.finalityStall;
  const others = [...useMeterChecks(), ...useOracleChecks()];
  return (
    <Await query={health}>
      {({ checks, ready, warnings = [] }) => {
        const split = warnings.filter(({ code }) => code === 'NETWORK_SPLIT');
        const rows: Check[] = [
          ...split.map(({ message }) => ({ name: 'network', ok: false, detail: message })),
          ...(stall
            ? [
                {
                  name: 'finality',
                  ok: !stall.isCertain,
                  isAtRisk: !stall.isCertain,
                  detail: `${stall.message}; ${stall.remedy}`,
                },
              ]
            : []),
          ...checks,
          ...others,
        ];
        return (
          <>
            <p>{ready ? summarise(rows) : text.notReady}</p>
            <Table
              caption={text.health}
              rows={rows}
              keyOf={({ name }) => name}
              columns={[
                { title: text.part, cell: ({ name }) => text.parts[name] ?? name },
                { title: text.state, cell: (check) => <State {...check} /> },
                { title: text.detail, wrap: true, cell: ({ detail }) => detail },
              ]}
            />
          </>
        );
      }}
    </Await>
  );
}

function summarise(checks: readonly Check[]): string {
  if (checks.some(({ ok, isAtRisk }) => !ok || isAtRisk)) return text.readyButFailing;
  if (checks.some(({ isUnknown }) => isUnknown)) return text.readyAsKnown;
  return checks.some(({ isWaiting }) => isWaiting) ? text.readyAndWaiting : text.ready;
}

function State({ ok, isWaiting, isAtRisk, isUnknown }: Check) {
  if (isUnknown) return <span className="state quiet">{text.unknown}</span>;
  if (isAtRisk) return <span className="state down">{text.atRisk}</span>;
  if (isWaiting) return <span className="state quiet">{text.waits}</span>;
  return <span className={ok ? 'state up' : 'state down'}>{ok ? text.works : text.fails}</span>;
}

function checkMeters(meters: Result<'meters_list'>['meters']): Check {
  const heardMs = meters.flatMap(({ latest }) => latest?.atMs ?? []);
  const unheard = meters.filter(({ latest }) => latest === null);
  const isWaiting = unheard.length > 0 && unheard.every((meter) => meter.isFirstReadingDue === false);

  const details: string[] = [];
  if (heardMs.length > 0)
    details.push(text.metersHeard(count(heardMs.length), calendar(Math.max(...heardMs))));
  if (unheard.length > 0) {
    const names = unheard.map(({ meterId }) => meterId).join(', ');
    details.push(isWaiting ? text.metersAwaited(names) : text.metersOverdue(names));
  }

  return { name: 'meters', ok: unheard.length === 0 || isWaiting, isWaiting, detail: details.join('; ') };
}

function useMeterChecks(): Check[] {
  const { data, error } = useRpc('meters_list', {}, DETAILS_PACE);
  if (data === undefined) return markUnknown('meters', error);
  if (data.broker === null) return [];
  return [{ name: 'broker', ok: data.isConnected, detail: data.broker }, checkMeters(data.meters)];
}

/** Checks the observations of the newest cleared step, since the delivering step may not be cleared yet. */
function useOracleChecks(): Check[] {
  const { data: now, error } = useRpc('market_getStep', {}, DETAILS_PACE);
  const waits = now !== undefined && now.isObserved === null && now.step > 0;
  const before = useRpc(
    'market_getStep',
    { step: (now?.step ?? 1) - 1 },
    { ...DETAILS_PACE, enabled: waits },
  );
  const step = waits ? before.data : now;
  if (step === undefined) return markUnknown('oracles', waits ? before.error : error);
  if (step.isObserved === null) return [{ name: 'oracles', ok: true, detail: text.notCleared }];

  const detail = step.isObserved ? text.observed(count(step.step)) : text.notObserved(count(step.step));
  return [{ name: 'oracles', ok: step.isObserved, detail }];
}
