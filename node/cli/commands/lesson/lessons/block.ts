/** The lab on tampering with a block. */
import { createGenesisBlock, createGenesisState, genesisRoot } from '../../../../chain/consensus/genesis.ts';
import { type ChainRules, checkHeader } from '../../../../chain/consensus/header.ts';
import { type HeaderNode, linkHeader } from '../../../../chain/consensus/header-chain.ts';
import { decode, transactionsRoot } from '../../../../chain/protocol/codec.ts';
import { genesisFromJson } from '../../../../chain/protocol/genesis-file.ts';
import { Block } from '../../../../chain/protocol/types.ts';
import { loadVerifier } from '../../../../platform/crypto/ed25519.ts';
import { equalBytes, fromHex } from '../../../../platform/util/bytes.ts';
import { WattmeshError } from '../../../../platform/util/errors.ts';
import { readText } from '../../../document-files.ts';
import type { Attempt, Lesson, Mark } from './interface.ts';

/** The first invalid block of an exported chain and the rule it violates. */
export interface Refusal {
  height: number;
  code: string;
  message: string;
}

function damaged(line: number): WattmeshError {
  return new WattmeshError({
    code: 'CHAIN_FILE',
    message: `line ${line} is not a valid chain export record`,
    remedy: 'change digits only inside a block; to export again, see: wattmesh export chain --help',
  });
}

function parseLine(text: string, line: number): Record<string, unknown> {
  try {
    return JSON.parse(text) as Record<string, unknown>;
  } catch {
    throw damaged(line);
  }
}

/** Validates a block against its parent with the stateless rules. */
function refusalOf(
  rules: ChainRules,
  parent: HeaderNode,
  bytes: Uint8Array,
): Omit<Refusal, 'height'> | Block {
  const block = decode(Block, bytes);
  if (block === null) return { code: 'BLOCK_ENCODING', message: 'the block cannot be decoded' };
  const violation = checkHeader(rules, parent, block.signedHeader);
  if (violation !== null) return violation;
  const { transactionsRoot: root } = block.signedHeader.header.body;
  if (equalBytes(transactionsRoot(block.transactions), root)) return block;
  return {
    code: 'TRANSACTIONS_ROOT',
    message: 'the transactions root does not match the header',
  };
}

/** Validates the output of `wattmesh export chain`, starting at genesis. Throws CHAIN_FILE. */
export function firstRefusal(text: string): { refusal: Refusal | null; blocks: number } {
  const [first = '', ...lines] = text.trimEnd().split('\n');
  parseLine(first, 1);
  const { genesis, nonce } = genesisFromJson(first);
  const rules = { genesis, genesisRoot: genesisRoot(genesis), verifier: loadVerifier().verifier };
  let parent = linkHeader(null, createGenesisBlock(genesis, createGenesisState(genesis), nonce).signedHeader);
  for (const [i, line] of lines.entries()) {
    const { block: hex } = parseLine(line, i + 2);
    const bytes = typeof hex === 'string' ? fromHex(hex) : null;
    if (bytes === null) throw damaged(i + 2);
    const checked = refusalOf(rules, parent, bytes);
    if ('code' in checked) return { refusal: { height: i + 1, ...checked }, blocks: lines.length };
    parent = linkHeader(parent, checked.signedHeader);
  }
  return { refusal: null, blocks: lines.length };
}

async function check({ client, file, answer }: Attempt): Promise<Mark[]> {
  if (file === undefined) return [{ ok: false, text: 'specify the edited file: --file chain.jsonl' }];
  const text = readText(file);
  const { refusal, blocks } = firstRefusal(text);
  if (refusal === null)
    return [{ ok: false, text: `all ${blocks} blocks of ${file} are valid: change a digit` }];
  const { height, code, message } = refusal;
  const own = await client.call('chain_getBlock', { height });
  return [
    { ok: true, text: `block ${height} is rejected: ${message} (${code})` },
    { ok: true, text: `the network's block ${height} is still ${own.hash.slice(0, 16)}…, by ${own.author}` },
    {
      ok: answer === code,
      text:
        answer === undefined
          ? 'now enter the rule that rejects it: --answer CODE, from the line above'
          : `your answer: ${answer}`,
    },
  ];
}

export const blockLesson: Lesson = {
  name: 'block',
  question: 'What happens to a block in which one digit was changed?',
  minutes: 10,
  steps: [
    'wattmesh testnet kill n05',
    'wattmesh export chain --node n05 --out chain.jsonl',
    'wattmesh testnet start n05',
    'Open chain.jsonl in an editor. Each line after the first is a block, in hex. Change one digit of one "block".',
    'wattmesh lesson check block --file chain.jsonl',
    'Try the beginning of a block (its header), its middle (a transaction) and the signature: which rule rejects each edit?',
  ],
  check,
};
