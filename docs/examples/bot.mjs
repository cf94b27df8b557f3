/**
 * Bids for 500 Wh in every open step, and prints its fills and bills. It keeps going when its node is restarted.
 *
 * Usage: node bot.mjs DATA_DIR
 */
import { createClient } from 'wattmesh';

const BID = { side: 'buy', energyWh: 500, limitMicroEurPerKwh: 150_000 };

const client = createClient({ dataDir: process.argv[2] });
const placed = new Set();
const printed = new Map();
const finished = new Set();
let firstUnfinished;

async function bidInOpenSteps() {
  const { items } = await client.call('market_listOpenSteps');

  for (const { step } of items.filter((open) => !placed.has(open.step))) {
    // With a request id, repeating a bid whose answer was lost places no second order.
    const { id } = await client.call('market_submitOrder', { ...BID, step, requestId: `bot-${step}` });
    placed.add(step);
    console.log(`step ${step}: bid ${id.slice(0, 8)}`);
  }
}

function describeStep({ orders, lines, readings }) {
  const results = orders.flatMap(({ state, filledWh }) => {
    if (filledWh !== null) return `${filledWh} Wh filled`;
    return ['expired', 'dropped', 'closed'].includes(state) ? `order ${state}` : [];
  });

  // A step has a reading once it is settled. Until that is final, a reorganisation can change the bill.
  if (readings.length > 0) {
    const nanoEur = lines.reduce((sum, line) => sum - BigInt(line.amountNanoEur), 0n);
    results.push(`bill ${(Number(nanoEur) / 1e9).toFixed(4)} EUR${readings[0].final ? ', final' : ''}`);
  }
  return results.join(', ');
}

function printStep(step) {
  const result = describeStep(step);
  if (result !== (printed.get(step.step) ?? '')) console.log(`step ${step.step}: ${result || 'undone'}`);
  printed.set(step.step, result);
  if (step.readings[0]?.final) finished.add(step.step);
}

// Steps below `fromStep` get no more events. After an outage, some have left before they were reported as final.
async function finishOlderSteps({ member, fromStep }) {
  for (; firstUnfinished < fromStep; firstUnfinished++) {
    const step = firstUnfinished;
    if (!finished.has(step)) {
      const range = { id: member, fromStep: step, toStep: step };
      const { lines, readings } = await client.call('prosumer_getStatement', range);
      const { items: orders } = await client.call('market_listOrders', { step });
      printStep({ step, orders, lines, readings });
      if (readings[0]?.final === false) return;
    }

    finished.delete(step);
    printed.delete(step);
  }
}

// One round runs at a time. If it fails, as while the node is down, the next event tries again.
let rounds = Promise.resolve();

// An event has each changed step whole, and a step that opens is a change.
function onEvent({ data }) {
  firstUnfinished ??= data.fromStep;
  data.steps.forEach(printStep);

  rounds = rounds
    .then(bidInOpenSteps)
    .then(() => finishOlderSteps(data))
    .catch((error) => console.error(`${error.code}: ${error.message}`));
}

const subscription = await client.subscribe('member', onEvent, { resume: true });
await subscription.closed.finally(client.close);
