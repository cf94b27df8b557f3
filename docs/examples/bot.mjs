/**
 * Bids for 500 Wh in every open step, and keeps going when its node is killed and started again.
 *
 * Usage: node bot.mjs DATA_DIR
 */
import { createClient } from 'wattmesh';

const BID = { side: 'buy', energyWh: 500, limitMicroEurPerKwh: 150_000 };

const client = createClient({ dataDir: process.argv[2] });
const placed = new Set();

async function bidInOpenSteps() {
  const { items } = await client.call('market_listOpenSteps');

  for (const { step } of items.filter((open) => !placed.has(open.step))) {
    // With a request id, repeating a bid whose answer was lost places no second order.
    const { id } = await client.call('market_submitOrder', { ...BID, step, requestId: `bot-${step}` });
    placed.add(step);
    console.log(`step ${step}: bid ${id.slice(0, 8)}`);
  }
}

// One round runs at a time. If it fails, as while the node is down, the next block tries again.
let rounds = Promise.resolve();
function queueRound() {
  rounds = rounds.then(bidInOpenSteps).catch((error) => console.error(`${error.code}: ${error.message}`));
}

const subscription = await client.subscribe('newBlock', queueRound, { resume: true });
queueRound();
await subscription.closed.finally(client.close);
