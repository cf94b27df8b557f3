/** Implements `market orders --follow`; loaded on demand. */
import { displayName } from '../../../chain/protocol/home-names.ts';
import type { RpcClient } from '../../../daemon/rpc/client.ts';
import { followMember } from '../../../daemon/rpc/client-resume.ts';
import type { TopicData } from '../../../daemon/rpc/schema/rpc.ts';
import { kwhText, priceText } from '../../../outputs/reports/format.ts';
import { listHomeNames, nodeLocale } from '../../connect.ts';
import { createOutageNotes, followUntilInterrupt } from '../../following.ts';
import { printNote, printVerbatim } from '../../output.ts';

type MemberData = TopicData<'member'>;
type Order = MemberData['steps'][number]['orders'][number];

const nameOrder = ({ step, id }: Order): string => `step ${step}  ${id.slice(0, 12)}`;

function describeOrder(order: Order): string {
  const { side, energyWh, limitMicroEurPerKwh, state, filledWh, priceMicroEurPerKwh, note } = order;
  const terms =
    energyWh === null ? '-' : `${side} ${kwhText(energyWh)} kWh at ${priceText(limitMicroEurPerKwh)}`;
  const fill = filledWh ? `: ${kwhText(filledWh)} kWh at ${priceText(priceMicroEurPerKwh)}` : '';
  return `${nameOrder(order)}  ${terms}  ${state.replace('-', ' ')}${fill}${note === null ? '' : ` (${note})`}`;
}

/** Returns a function that gives a line for each order that an event changes, also if that event is a snapshot. */
export function createOrderLog(): (data: MemberData) => string[] {
  const shown = new Map<number, Order[]>();

  return ({ snapshot, fromStep, steps }) => {
    for (const step of shown.keys()) if (step < fromStep) shown.delete(step);

    // A snapshot replaces everything, so a step that it lacks has no orders.
    const changed = new Map<number, Order[]>(snapshot ? [...shown.keys()].map((step) => [step, []]) : []);
    for (const { step, orders } of steps) changed.set(step, orders);

    return [...changed].flatMap(([step, orders]) => {
      const earlier = shown.get(step) ?? [];
      shown.set(step, orders);

      const gone = earlier.filter(({ id }) => !orders.some((order) => order.id === id));
      const known = earlier.map(describeOrder);
      return [
        ...gone.map((order) => `${nameOrder(order)}  no longer known to this node`),
        ...orders
          .toReversed()
          .map(describeOrder)
          .filter((line) => !known.includes(line)),
      ];
    });
  };
}

/** Prints the orders of the node's member, and then each change, until the command is interrupted. */
export function followOrders(client: RpcClient, json: boolean): Promise<void> {
  return followUntilInterrupt(client, async (signal) => {
    const [{ currency }, homes] = await Promise.all([nodeLocale(client), listHomeNames(client)]);
    const listChanges = createOrderLog();
    const noteOutage = createOutageNotes();
    let isFirst = true;

    const onData = (data: MemberData): void => {
      const name = displayName(homes, data.member);
      if (isFirst)
        printNote(`following the orders of ${name}, with prices in ${currency}/kWh; press Ctrl-C to stop`);
      isFirst = false;

      noteOutage(true);
      for (const line of json ? [JSON.stringify(data)] : listChanges(data)) printVerbatim(line);
    };

    const { closed } = await followMember(client, onData, { signal, onOutage: () => noteOutage(false) });
    await closed;
  });
}
