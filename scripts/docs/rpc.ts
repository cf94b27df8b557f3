/** `rpc.md`, a page for each namespace, and `openrpc.json`: the interface of a running node. */

import { RPC_CODES } from '../../node/daemon/rpc/errors.ts';
import { DEFAULT_LIMITS } from '../../node/daemon/rpc/limits.ts';
import { describeAllMethods, type OpenRpcMethod, openRpcDocument } from '../../node/daemon/rpc/open-rpc.ts';
import { DECREES } from './decrees.ts';
import { cell, code, fenced, page, table } from './markdown.ts';
import { rangeText, type Schema, typeName } from './schema.ts';

export function openRpcFile(): string {
  return `${JSON.stringify(openRpcDocument(), null, 2)}\n`;
}

/** A table cell has no room for the fields of an object. */
const hasFields = (schema: Schema): boolean => typeName(schema).includes('\n');

function describeFields({ params }: OpenRpcMethod): string[] {
  return params.flatMap(({ name, schema }) =>
    hasFields(schema) ? [`Fields of ${code(name)}:`, fenced('text', typeName(schema))] : [],
  );
}

/** Each kind of decree with its own fields and example. */
function describeDecrees({ params: [action] }: OpenRpcMethod): string[] {
  return (action!.schema as Schema).oneOf!.flatMap((variant) => {
    const kind = variant.properties!.kind!.const as keyof typeof DECREES;
    const example = JSON.stringify({ action: { kind, ...DECREES[kind] } });
    return [`### Decree: ${kind}`, fenced('text', typeName(variant)), fenced('json', example)];
  });
}

function parametersOf({ params }: OpenRpcMethod): string {
  if (params.length === 0) return 'No parameters.';
  const rows = params.map(({ name, required, schema }) => {
    const one = schema as Schema;
    const given = one.default === undefined ? 'optional' : `default ${code(JSON.stringify(one.default))}`;
    return [
      code(name),
      hasFields(one) ? `${one.type ?? 'object'}, see below` : cell(typeName(one)),
      rangeText(one),
      required === true ? 'required' : given,
      cell(one.description ?? ''),
    ];
  });
  return table(['Parameter', 'Type', 'Range', '', 'Meaning'], rows);
}

function exampleOf({ name, examples }: OpenRpcMethod): string {
  const [example] = examples;
  // A null only holds the place of a skipped parameter.
  const given = (example?.params ?? []).filter(({ value }) => value !== null);
  const params = Object.fromEntries(given.map((one) => [one.name, one.value]));
  return JSON.stringify({ jsonrpc: '2.0', id: 1, method: name, params });
}

function methodSection(method: OpenRpcMethod): string {
  const only = method['x-web-socket-only'] ? ', WebSocket only' : '';
  const isDecree = method.name === 'regulator_propose';
  return [
    `## ${method.name}`,
    `${method.summary}. Access: ${method['x-access']}${only}.`,
    parametersOf(method),
    ...(isDecree ? [] : describeFields(method)),
    'Result:',
    fenced('text', typeName(method.result.schema as Schema)),
    'Example request:',
    fenced('json', exampleOf(method)),
    ...(isDecree ? describeDecrees(method) : []),
  ].join('\n\n');
}

const NOTATION = [
  '`Hash`: 64 lower-case hex digits (parameters also take upper case and a leading `0x`). `Hex`: bytes as lower-case hex. `HexNumber`: an unsigned number in hex without leading zeros. `NanoEur`: an integer amount as a decimal string. `Account`: `p-0003`, `aggregator`, `network-operator`, `fund`, `treasury`, `oracle-0`; parameters also take the bare number of a member.',
  'Field names include their units: Wh, W, MicroEurPerKwh, NanoEur, Bps (10 000 = 1.00), CentiC, Ms. `asOf {height, hash}` identifies the tip at which the result was read. Each kind of transaction has its own [payload](rpc-payloads.md).',
];

const COLUMNS =
  'A light node serves the methods marked "yes", for its own member only, and refuses the others with `LIGHT_DISABLED`. Calls per minute are shared by all clients without the token; `rpc.callsPerMinute` changes or adds limits.';

const TURNS =
  'Clients take turns with each other, and with blocks and peers. The tip can therefore change between two calls of one batch. Pipelined requests of one connection run one after another.\n\n' +
  'What has arrived is executed, also if the client then closes its connection. Over HTTP, a client that closes only its sending side still gets its answers; a WebSocket delivers none after its close. Once no answer can be delivered, calls that only read are skipped. After a reset, the node finishes only the request or message that it has begun, and closing a socket with unread answers causes a reset. A client keeps its place in the limits until its work has ended, or waits for a stalled disk. A repeat of a write that is still being stored gets `WRITE_PENDING` soon after its client has closed either side.\n\n' +
  'Requests beyond `maxInFlight` wait, and so does a batch with more than `largeBatchBytes` of responses while `maxLargeBatches` others run. A pipelined request beyond `maxPipelinedRequests`, counted over all connections, gets `RPC_BUSY`. The node reads ahead up to `maxPipelinedBytes` of such requests, and up to `maxQueuedMessages` or `maxQueuedBytes` of a WebSocket, whichever is more, while all WebSockets together have less than `maxAllQueuedBytes` waiting. A client that sends more must keep its connection open until the node has read it.\n\n' +
  'A body or message above `largeBodyBytes` waits unparsed until it fits into `maxParsedBytes` beside the large ones that are running. Those that contain a write have that much room of their own, so a stalled disk holds up no read. Smaller bodies pass those that wait.\n\n' +
  'A batch of more than `maxBatch` calls is refused whole, with `RPC_BATCH_LIMIT`. Over HTTP, the answer is one error with the id `null`. Over a WebSocket, it is an array of one error, with the id of the first call that has one.\n\n' +
  'An offer to upgrade is ignored, except that of a WebSocket at `/`. `HEAD` works wherever `GET` does.';

const readNamespace = ({ tags }: OpenRpcMethod): string => tags[0]!.name;

function describeSubscriptions(methods: readonly OpenRpcMethod[]): string[] {
  const events = methods.flatMap((method) => method['x-events'] ?? []);

  return [
    '## Subscriptions',
    'Call [sub_subscribe](rpc-sub.md#sub_subscribe) over a WebSocket with one of these topics. A light node sends only `member` and `meter`. Events arrive as notifications of the method `sub_event`, with the parameters below. `rpc.discover` has their schemas in `x-events` of `sub_subscribe`.',
    "These are not Ethereum's subscriptions. A helper for those, such as go-ethereum's `Subscribe`, succeeds and then delivers nothing, so read the notifications with a plain JSON-RPC or WebSocket client.",
    ...events.flatMap(({ name, description, schema }) => [
      `### ${name}`,
      `${description}.`,
      fenced('text', typeName(schema as Schema)),
    ]),
  ];
}

function payloadsPage(methods: readonly OpenRpcMethod[]): string {
  const payloads = methods.flatMap((method) => method['x-payloads'] ?? []);

  return page('JSON-RPC: transaction payloads', [
    "A transaction's `payload` depends on its `kind`. It has the fields of the [protocol](../protocol.md), so members are numbers in it, bytes are hex, and money is a decimal string. The transaction's `parties` has the ids of the members that signed.",
    'The [overview](rpc.md) explains the notation. `rpc.discover` has these schemas in `x-payloads` of `tx_get`, and the [library](../guides/library.md#read-transactions) exports them as types.',
    ...payloads.flatMap(({ name, schema }) => [
      `## ${name}`,
      `${schema.description}.`,
      fenced('text', typeName(schema as Schema)),
    ]),
  ]);
}

/** The overview and the namespaces' pages, by path. */
export function rpcPages(): [string, string][] {
  const methods = describeAllMethods();
  const namespaces = [...new Set(methods.map(readNamespace))].map((name): [string, string] => [
    `docs/reference/rpc-${name}.md`,
    page(`JSON-RPC: ${name}`, [
      'The [overview](rpc.md) explains the notation, access levels, events and errors.',
      ...methods.filter((method) => readNamespace(method) === name).map(methodSection),
    ]),
  ]);

  return [
    ['docs/reference/rpc.md', overviewPage()],
    ['docs/reference/rpc-payloads.md', payloadsPage(methods)],
    ...namespaces,
  ];
}

function overviewPage(): string {
  const methods = describeAllMethods();
  const { info } = openRpcDocument();
  const limits = Object.entries(DEFAULT_LIMITS).map(([name, value]) => [code(name), String(value)]);
  return page('JSON-RPC', [
    `Interface version ${info.version}. JSON-RPC 2.0 over \`POST /\` or a WebSocket on the same port, with batches and named or positional parameters. \`rpc.discover\` returns [openrpc.json](openrpc.json), the machine-readable form of this reference, from which you can [generate a client](../guides/library.md#other-languages).`,
    'A POST needs the content type `application/json` or `application/json-rpc`. `params` may be `null`, which means absent. So may an optional parameter, unless its type lists `null`. For a first call, and for polling across reorganisations, see [Inspect the chain over JSON-RPC](../tutorials/inspect-the-chain.md).',
    'On a members-only node, access level `read` needs the [read key](../SECURITY.md#the-read-key) or the token, except for `web3_clientVersion`, `rpc.discover`, `rpc_methods` and `rpc_proveToken`. So do the `meters_*` methods and the topic `meter` on any node with a real meter. On a testnet it needs neither. Every other level needs the token. Send either in the header `Authorization: Bearer TOKEN`; the token is in the file `token` in the data folder (mode 0600) and is regenerated at startup. The server listens on loopback by default and rejects foreign `Host` and `Origin` headers.',
    'On the same port: `GET /healthz` (liveness: 200), `GET /readyz` (200 when synced, connected to mesh peers and without a full or stalled disk, otherwise 503 with the reasons), `GET /metrics` ([metrics](metrics.md)).',
    ...NOTATION,
    `## Methods\n\n${COLUMNS}\n\n${table(
      ['Method', 'Access', 'Light node', 'Calls per minute', 'Summary'],
      methods.map((method) => [
        `[${method.name}](rpc-${readNamespace(method)}.md#${method.name.toLowerCase().replace(/[^a-z0-9_-]/g, '')})`,
        method['x-access'],
        method['x-light'] ? 'yes' : 'no',
        String(method['x-calls-per-minute'] ?? ''),
        cell(method.summary),
      ]),
    )}`,
    ...describeSubscriptions(methods),
    `## Errors\n\n${table(
      ['Number', 'Name'],
      Object.entries(RPC_CODES).map(([name, number]) => [String(number), name]),
    )}\n\n\`error.data\` is \`{reason, hint}\` and details; \`reason\` is one of the [error codes](errors.md).`,
    `## Limits\n\n${TURNS}\n\n${table(['Limit', 'Value'], limits)}`,
  ]);
}
