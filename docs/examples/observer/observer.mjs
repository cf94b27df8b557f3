/**
 * A peer that uses none of Wattmesh's code. It follows a testnet, and checks its headers and orders. With a member's
 * keys it also places two bids. See docs/guides/library.md.
 */
import { readFileSync } from 'node:fs';
import { fetchGenesis, joinNetwork } from './network.mjs';
import { addHeader, checkOrder, createChain, findMember, findOpenStep, signBid, toHex } from './rules.mjs';
import {
  Batch,
  BlockAnnouncement,
  BlocksAnswer,
  BlocksRequest,
  Header,
  HeadersAnswer,
  HeadersRequest,
  ORDER_KIND,
  SubmitAnswer,
  Transaction,
} from './types.mjs';

const USAGE = 'usage: node observer.mjs MULTIADDR [KEYS_JSON [SECONDS]]';
const BID = { energyWh: 123, limitMicroEurPerKwh: 150_000 };
const HEADERS_PER_REQUEST = 512;

const totals = { blocks: 0, orders: 0, unsound: 0, disconnects: 0, mined: 0 };

/** The ids of our bids that are in no block yet. */
const pending = new Set();

/** The ids of the blocks that we have printed, or that are older than this run. */
const handled = new Set();

const isOrder = ({ body }) => body.payload.selector === ORDER_KIND;
const hashHeader = ({ header }) => toHex(Header.hashTreeRoot(header));
const hashOrder = (order) => toHex(Transaction.hashTreeRoot(order));

function reportFault(subject, fault) {
  if (fault === null) return;

  totals.unsound++;
  console.log(`${subject} is unsound: ${fault}`);
}

/** Fetches the headers that follow those we have. An empty locator asks for all. */
async function catchUp(chain, network) {
  let locator = [...chain.headers.keys()]
    .slice(-64)
    .reverse()
    .map((id) => Buffer.from(id, 'hex'));

  for (;;) {
    const request = HeadersRequest.serialize({ locator, limit: HEADERS_PER_REQUEST });
    const headers = HeadersAnswer.deserialize(await network.request('headers', request));
    for (const signed of headers) reportFault(`block ${signed.header.body.height}`, addHeader(chain, signed));
    console.log(`checked ${headers.length} headers`);

    if (headers.length < HEADERS_PER_REQUEST) return;
    locator = [Header.hashTreeRoot(headers.at(-1).header)];
  }
}

/** Prints a block, and those of our bids that it holds. */
function reportBlock({ signedHeader, knownIds = [], transactions }, note = '') {
  const { height } = signedHeader.header.body;
  handled.add(hashHeader(signedHeader));
  totals.blocks++;
  console.log(`block ${height}, transactions: ${knownIds.length + transactions.length}${note}`);

  for (const id of [...knownIds.map(toHex), ...transactions.filter(isOrder).map(hashOrder)]) {
    if (!pending.delete(id)) continue;

    totals.mined++;
    console.log(`bid ${id} is in block ${height}`);
  }
}

/** A node does not forward a block that it got by sync, so gossip has gaps, which may hold our bids. */
async function fetchMissedBlocks(chain, network, newestId) {
  const missed = [];
  for (let id = newestId; !handled.has(toHex(id));) {
    const body = chain.headers.get(toHex(id));
    if (!body?.parent) break;

    missed.unshift({ id, height: body.height });
    id = body.parent;
  }

  for (const { id, height } of missed) {
    const request = BlocksRequest.serialize([id]);
    const [block] = BlocksAnswer.deserialize(await network.request('blocks', request));
    if (block === undefined) console.log(`skipped block ${height}, which the node no longer has`);
    else reportBlock(block, ' (fetched)');
  }
}

async function readBlock(chain, network, block) {
  const { signedHeader } = block;
  const { height, parent } = signedHeader.header.body;
  const hasParent = () => height === 1 || chain.headers.has(toHex(parent));

  if (handled.has(hashHeader(signedHeader))) return console.log(`skipped block ${height}, already seen`);

  // The node serves only the headers of its main chain.
  if (!hasParent()) await catchUp(chain, network);
  if (!hasParent()) return console.log(`skipped block ${height} of an unknown branch`);

  await fetchMissedBlocks(chain, network, parent);
  reportBlock(block);
  reportFault(`block ${height}`, addHeader(chain, signedHeader));
}

function readOrders(chain, batch) {
  for (const order of batch.filter(isOrder)) {
    totals.orders++;
    reportFault(`order ${hashOrder(order)}`, checkOrder(chain, order));
  }
}

/** Sends one bid by `submit`, which tells of a refusal, and one by gossip, which has no answer. */
async function placeBids(chain, network, member, nowMs) {
  // The member's own node numbers its orders from 0, so these take the last two numbers.
  const { orderQuota } = chain.genesis.params;
  const step = findOpenStep(chain, nowMs);
  const submitted = signBid(chain, member, { ...BID, step, sequence: orderQuota - 2 });
  const gossiped = signBid(chain, member, { ...BID, step, sequence: orderQuota - 1 });

  const [{ code, message }] = SubmitAnswer.deserialize(
    await network.request('submit', Batch.serialize([submitted])),
  );
  if (code.length > 0)
    throw new Error(`the node refused the bid: ${Buffer.from(message)} (${Buffer.from(code)})`);
  await network.publish('tx', Batch.serialize([gossiped]));

  pending.add(hashOrder(submitted)).add(hashOrder(gossiped));
  console.log(`placed two bids for step ${step}`);
}

async function follow(chain, network, member) {
  let wantsToBid = member !== undefined;
  await catchUp(chain, network);
  for (const id of chain.headers.keys()) handled.add(id);

  for await (const { topic, data } of network.listen()) {
    if (topic === 'tx') {
      readOrders(chain, Batch.deserialize(data));
      continue;
    }

    const block = BlockAnnouncement.deserialize(data);
    await readBlock(chain, network, block);

    // The first block shows that gossip works, and gives the chain's time, which on a testnet may not be ours.
    if (wantsToBid) await placeBids(chain, network, member, block.signedHeader.header.body.timestampMs);
    wantsToBid = false;
  }

  // No later block will reveal a gap at the end.
  if (pending.size > 0 && totals.disconnects === 0) {
    await catchUp(chain, network);
    await fetchMissedBlocks(chain, network, Buffer.from([...chain.headers.keys()].at(-1), 'hex'));
  }
}

async function main([address, keysPath, seconds]) {
  if (!address?.startsWith('/') || (seconds !== undefined && !(Number(seconds) > 0))) throw new Error(USAGE);

  const { json, chainName } = await fetchGenesis(address);
  const chain = createChain(json);
  const member = keysPath && findMember(chain, JSON.parse(readFileSync(keysPath, 'utf8')));
  console.log(`genesis root ${toHex(chain.genesisRoot)}`);

  const network = await joinNetwork(address, chainName, () => {
    totals.disconnects++;
    network.stopListening();
  });
  process.once('SIGINT', network.stopListening);
  if (seconds !== undefined) setTimeout(network.stopListening, seconds * 1000).unref();

  try {
    await follow(chain, network, member);
  } finally {
    await network.close();
  }

  console.log(totals);
  if (totals.unsound + totals.disconnects + pending.size > 0) process.exitCode = 1;
}

try {
  await main(process.argv.slice(2));
} catch (error) {
  console.error(`error: ${error.message}`);
  process.exitCode = 1;
}
