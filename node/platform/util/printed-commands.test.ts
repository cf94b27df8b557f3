import { expect, it } from 'vitest';
import { addressCommands } from './printed-commands.ts';

/** Each text shows the expected result, with the addressee in brackets where its options go. */
it.each([
  'Check progress: wattmesh member status[node]',
  'wait: wattmesh status[node] shows its progress',
  'lift the ban: wattmesh peers unban 12D3KooWExample[node]',
  'wattmesh peers[node] adds a column',
  'wattmesh meters list --json[node] shows the expected topics',
  'retry; "wattmesh market step 0[node]" shows when it opens',
  'cancel an order (wattmesh market cancel ID[node]), or pay',
  'Try: npx wattmesh market order buy --kwh 1 --max 0.18[node]    Stop: Ctrl-C',
  'Status: wattmesh testnet status[testnet]    Stop: wattmesh testnet down[testnet]',
  'Did you mean: wattmesh mine stop[node], or: wattmesh testnet kill n03[testnet]',
  'wattmesh testnet partition n01,n02 n03,n04[testnet]; all others form one set',
  'wattmesh testnet logs --level warn[testnet].',
  'Did you mean: wattmesh testnet kill[testnet-node]',
  'for example: wattmesh testnet up --prices FILE --date DAY',
  'wattmesh chain tx beef[node]',
  'wattmesh testnet start meters[testnet]',
  'wattmesh testnet report --all[report]',
  'wattmesh rpc prosumer_get id=p-0002[node]   # a comment',
  'wattmesh chain verify --node n03[testnet]',
  'create one with `wattmesh init[folder]`, or select another with --data-dir',
  'wattmesh key export account --out FILE[folder]; then use --replace',
  'wattmesh genesis accept founding.json[folder]',
  String.raw`wattmesh audit verify 'it'\''s; here.json'[node]`,
  'The regulator runs: wattmesh regulator miner add p-0012[regulator]',
  'wattmesh regulator actions[node] lists it',
  'wattmesh export chain --out chain.jsonl[stopped-node]',
  'run wattmesh chain checkpoint on a node that you trust, and restart this one with wattmesh start --from-checkpoint HEIGHT:HASH[folder]',
  'run wattmesh doctor on the miners, and check their clocks',
  'on a community node, "wattmesh rpc node_info" shows the address',
  'wattmesh regulator cosign FILE',
  'wattmesh billing cosign FILE EXPORTS..., with the same options',
  'create separate keys: wattmesh init --join ADDRESS',
  "wattmesh start --data-dir '/my home'",
  'wattmesh status --rpc http://127.0.0.1:8645',
  'See: wattmesh market order --help',
  'wattmesh proof verify bill.json',
  'the release of wattmesh that made this chain',
  'in /srv/wattmesh status is unknown',
])('%s', (expected) => {
  const plain = expected.replace(/\[[\w-]+\]/g, '');
  expect(addressCommands(plain, (addressee) => `[${addressee}]`)).toBe(expected);
});
