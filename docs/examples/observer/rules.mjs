/** Signatures, proof of work and orders: sections 4, 5 and 9 of the protocol. */
import { createPrivateKey, createPublicKey, sign, verify } from 'node:crypto';
import { buildGenesisType, encodeInt32, Header, ORDER_KIND, TransactionBody } from './types.mjs';

const EASIEST_TARGET = 2n ** 244n - 1n;

/** Node.js reads an Ed25519 key as DER, which is one of these prefixes and the key's 32 bytes. */
const DER_PREFIXES = { spki: '302a300506032b6570032100', pkcs8: '302e020100300506032b657004220420' };
const wrapKey = (type, hex) => ({ key: Buffer.from(DER_PREFIXES[type] + hex, 'hex'), format: 'der', type });

export const toHex = (bytes) => Buffer.from(bytes).toString('hex');
const clamp = (value, low, high) => Math.min(Math.max(value, low), high);

/** Starts a chain from its genesis. `headers` collects the bodies of the sound headers, by block id. */
export function createChain(json) {
  const Genesis = buildGenesisType(json);
  const genesis = Genesis.fromJson(json);
  return { genesis, genesisRoot: Genesis.hashTreeRoot(genesis), headers: new Map() };
}

function buildSignedMessage({ genesisRoot }, domain, root) {
  return Buffer.concat([Buffer.from(`wattmesh/${domain}/1`.padEnd(32, '\0')), genesisRoot, root]);
}

function isSignedBy(signer, message, signature) {
  if (signer === undefined || signature === undefined) return false;
  return verify(null, message, createPublicKey(wrapKey('spki', toHex(signer.key))), signature);
}

/** The target follows the time between the two blocks before (section 5.1). */
function computeTarget({ genesis, headers }, parent) {
  if (parent.height === 0) return EASIEST_TARGET;

  const { spacingMs } = genesis.params;
  const gapMs = parent.timestampMs - headers.get(toHex(parent.parent)).timestampMs;
  const solveMs = clamp(gapMs, Math.ceil(spacingMs / 10), 12 * spacingMs);
  const n = clamp(Math.floor(parent.height / 2), 4, 30);

  const next = (parent.target * BigInt((n - 1) * spacingMs + solveMs)) / BigInt(n * spacingMs);
  return next > EASIEST_TARGET ? EASIEST_TARGET : next || 1n;
}

/** Checks a header, and keeps it if it is sound. Returns what is wrong with it, or null. */
export function addHeader(chain, { header, signature }) {
  const { genesis, headers } = chain;
  const { body } = header;
  const id = Header.hashTreeRoot(header);

  // Computing the id of block 0 would need the whole state, so it is taken from its first child.
  if (headers.size === 0 && body.height === 1) {
    headers.set(toHex(body.parent), { height: 0, timestampMs: genesis.timeMs });
  }

  const parent = headers.get(toHex(body.parent));
  if (parent?.height !== body.height - 1) return 'no sound parent';
  if (body.target !== computeTarget(chain, parent)) return 'wrong target';
  if (BigInt(`0x${toHex(id)}`) > body.target) return 'too little work';

  const miner = genesis.miners.find(({ member }) => member === body.author);
  if (!isSignedBy(miner, buildSignedMessage(chain, 'header', id), signature))
    return 'not signed by a miner of the genesis';

  headers.set(toHex(id), body);
  return null;
}

/** Returns what is wrong with an order's signature, or null. */
export function checkOrder(chain, { body, signatures }) {
  const message = buildSignedMessage(chain, 'transaction', TransactionBody.hashTreeRoot(body));
  const isSigned = isSignedBy(chain.genesis.members[body.account], message, signatures[0]);
  return isSigned ? null : 'not signed by a member of the genesis';
}

/** Finds the member to whom the content of a `keys.json` belongs. */
export function findMember({ genesis }, keys) {
  if (!keys.account)
    throw new Error("the file has no plain account key; give the keys.json of a testnet's home");

  const secret = createPrivateKey(wrapKey('pkcs8', keys.account));
  const publicKey = createPublicKey(secret).export({ format: 'der', type: 'spki' }).subarray(-32);
  const account = genesis.members.findIndex(({ key }) => publicKey.equals(key));
  if (account < 0)
    throw new Error('the genesis has no member with this key; give a keys.json of the same testnet');

  return { account, secret };
}

/** Finds the step whose order window opened last (section 9.1). */
export function findOpenStep({ genesis }, nowMs) {
  const { firstStepDelayMs, orderWindowMs, stepMs } = genesis.params;
  return Math.max(0, Math.floor((nowMs + orderWindowMs - genesis.timeMs - firstStepDelayMs) / stepMs));
}

export function signBid(chain, { account, secret }, { step, sequence, energyWh, limitMicroEurPerKwh }) {
  const value = { side: 0, energyWh, limitMicroEurPerKwh: encodeInt32(limitMicroEurPerKwh) };
  const body = { step, account, sequence, payload: { selector: ORDER_KIND, value } };

  const message = buildSignedMessage(chain, 'transaction', TransactionBody.hashTreeRoot(body));
  return { body, signatures: [sign(null, message, secret)] };
}
