/** A household's membership, and how far its meter's readings reach. */

import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { explainLateReadings } from '../../../../daemon/rpc/statement-text.ts';
import { calendar, count, energy } from '../../format.ts';
import { messages } from '../../messages.ts';
import { Fields } from '../ledger/fields.tsx';
import { useStatement } from './use-statement.ts';

const text = messages.member;

type Member = Result<'prosumer_get'>;

function describeReadings({ lastReadingMs, sendsReadings }: Member): string {
  if (lastReadingMs !== null) return text.readUntil(calendar(lastReadingMs));
  return sendsReadings ? text.neverRead : text.sendsNone;
}

export function Status({ member }: { member: Member }) {
  // The estimated energy cannot show a silent meter: it is zero for a home without an earlier import.
  const readings = useStatement(member.id).data?.readings ?? [];
  const unread = readings.filter(({ substituted }) => substituted).length;

  return (
    <Fields
      fields={[
        [text.membership, messages.map.statuses[member.status]],
        [text.readings, describeReadings(member)],
        [text.unread, readings.length === 0 ? '–' : text.ofShownSteps(count(unread), count(readings.length))],
        [text.substituted, energy(member.substitutedWh)],
      ]}
    />
  );
}

/** Says why the cost of the shown steps is high after a gap in the readings. */
export function LateReadings({ id }: { id: string }) {
  const note = explainLateReadings(useStatement(id).data?.readings ?? []);
  return note !== null && <p className="quiet below">{note}</p>;
}
