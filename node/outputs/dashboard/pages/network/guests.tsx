/** The connected nodes that the testnet did not start. */

import type { LabGuest, LabNetwork } from '../../../../daemon/rpc/schema/lab.ts';
import { Panel, Table } from '../../app/parts.tsx';
import { messages } from '../../messages.ts';

const text = messages.network;

/** A guest tells its peers no name, so the graph and the table number them. */
export function nameGuests({ guests }: LabNetwork): (LabGuest & { name: string })[] {
  return guests.map((guest, i) => ({
    ...guest,
    name: guests.length === 1 ? text.guest : `${text.guest} ${i + 1}`,
  }));
}

export function GuestPanel({ network }: { network: LabNetwork }) {
  const guests = nameGuests(network);
  if (guests.length === 0) return null;

  return (
    <Panel title={text.guests} wide>
      <Table
        caption={text.guests}
        rows={guests}
        keyOf={({ peerId }) => peerId}
        columns={[
          { title: text.node, cell: ({ name }) => name },
          { title: text.peer, wrap: true, cell: ({ peerId }) => <code>{peerId}</code> },
          { title: text.connectedTo, wrap: true, cell: ({ nodes }) => nodes.join(', ') },
        ]}
      />
      <p className="quiet">{text.guestsHint(network.nodes[0]!.name)}</p>
    </Panel>
  );
}
