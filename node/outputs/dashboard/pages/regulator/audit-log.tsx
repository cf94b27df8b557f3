/** The latest actions of the regulator and of its policy. */
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { AccountLink, Await, HashLink, Table } from '../../app/parts.tsx';
import { count, inWords } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';

const text = messages.regulator;

type Entry = Result<'regulator_listActions'>['items'][number];

/** The first later action that has set another end to a suspension while it lasted. The log is newest first. */
function findEnding(suspension: Entry, log: readonly Entry[]): Entry | undefined {
  return log
    .slice(0, log.indexOf(suspension))
    .filter(({ kind, member }) => member === suspension.member && (kind === 'suspend' || kind === 'lift'))
    .findLast(
      ({ fromStep, untilStep }) => fromStep < suspension.untilStep && untilStep !== suspension.untilStep,
    );
}

/** A payment covers no steps, so it shows the one in which it was booked. */
const findFirstStep = ({ fromStep, untilStep, posting }: Entry): number =>
  posting !== undefined && untilStep === 0 ? posting.bookedStep : fromStep;

/** A policy that comes into force has its objective in the entry that scheduled it. */
function describeEntry(entry: Entry, log: readonly Entry[]): string {
  const { kind, fromStep, untilStep } = entry;
  const scheduling =
    kind === 'policy-in-force'
      ? log.find((other) => other.kind === 'policy' && other.fromStep === fromStep)
      : entry;
  if (scheduling?.objective) return text.logged.objective(text.objectives[scheduling.objective]);

  if (kind === 'equivocation') return text.logged.height(untilStep);
  if (kind === 'upgrade' || kind === 'upgrade-in-force') return text.logged.protocol(untilStep);
  if (untilStep <= fromStep) return '';

  const ending = kind.startsWith('suspend') ? findEnding(entry, log) : undefined;
  const planned = text.logged.lastStep(untilStep - 1);
  if (ending === undefined) return planned;
  return (ending.kind === 'lift' ? text.logged.lifted : text.logged.replaced)(planned, ending.fromStep);
}

export function AuditLog() {
  const log = useRpc('regulator_listActions', { limit: 100 });
  return (
    <Await query={log}>
      {({ items }) => (
        <Table
          caption={text.log}
          rows={items}
          keyOf={(_row, place) => place}
          empty={text.noActs}
          columns={[
            { title: text.act, cell: ({ kind }) => inWords(kind) },
            {
              title: messages.market.member,
              cell: ({ member }) => (member === null ? text.everybody : <AccountLink account={member} />),
            },
            { title: messages.ledger.fromStep, numeric: true, cell: (entry) => count(findFirstStep(entry)) },
            { title: text.details, cell: (entry) => describeEntry(entry, items) },
            { title: text.balanceChange, unit: '€', value: ({ posting }) => posting?.amountNanoEur },
            {
              title: messages.app.block,
              cell: ({ blockHash }) => <HashLink what="block" hash={blockHash} />,
            },
          ]}
        />
      )}
    </Await>
  );
}
