/** Clients that find a node by its data folder, and follow it across restarts. */
import { existsSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { createRpcClient, type RpcClient, type RpcClientOptions } from '../daemon/rpc/client.ts';
import { connectionError } from '../daemon/rpc/client-errors.ts';
import { createForwardingClient, type Request } from '../daemon/rpc/client-forwarding.ts';
import { loadReadKey } from '../daemon/rpc/read-key.ts';
import { dataFolder } from '../inputs/config/data-folder.ts';
import { readRunningFile, readToken } from '../inputs/config/running-file.ts';
import { hasCode, WattmeshError } from '../platform/util/errors.ts';
import { shellWord } from '../platform/util/shell-word.ts';

/** Whether a client sends the read key or the token. One that only reads is not refused while a restart replaces it. */
export type Purpose = 'read' | 'write';

/** What a data folder says of the latest start of its node. */
interface Contact {
  url: string;
  peerId: string;
  startedMs: number;
  credentials: Record<Purpose, Pick<RpcClientOptions, 'token'>>;
}

interface Folder {
  dataDir: string;
  /** A `url` replaces the folder's address, and a `readKey` its key. */
  options: Partial<RpcClientOptions> & { readKey?: string | undefined };
  /** Of the first node that answered. */
  genesisHash?: string;
}

/** The connections to one start of the node. */
interface Session {
  /** Whether it is open, for this start, and sends the present secret. A failed check closes it. */
  serves(contact: Contact): boolean;
  send<T>(request: Request<T>): Promise<T>;
  close(): void;
}

/** An outage like that of a killed node, so that one handler serves for both. */
function explainAbsence(dataDir: string, detail = ''): WattmeshError {
  const isDataFolder = existsSync(dataFolder(dataDir).config);
  return new WattmeshError({
    code: 'NODE_UNREACHABLE',
    message: `no node is running in ${dataDir}${detail}`,
    remedy: isDataFolder
      ? `start it: wattmesh start --data-dir ${shellWord(dataDir)}`
      : "pass the folder that holds the node's node.json, such as nodes/n01 in a testnet's folder",
    details: { dataDir },
  });
}

/** Reads the node's address and credentials. Throws NODE_UNREACHABLE. */
function readContact({ dataDir, options }: Folder): Contact {
  const running = readRunningFile(dataDir);
  if (running === null) throw explainAbsence(dataDir);

  const { url, peerId, startedMs } = running;
  const credentials = {
    read: { token: options.readKey ?? loadReadKey(dataFolder(dataDir).readKey) ?? undefined },
    write: { token: readToken(dataDir) ?? undefined },
  };
  return { url: options.url ?? url, peerId, startedMs, credentials };
}

async function checkNode(folder: Folder, contact: Contact, reader: RpcClient): Promise<void> {
  // A killed node leaves its address behind, and another node may have taken the port.
  const explainStranger = (): WattmeshError =>
    explainAbsence(folder.dataDir, `: the one at ${contact.url} is not the one that last started there`);

  const { peerId, startedMs, genesisHash } = await reader.call('node_info').catch((error: unknown) => {
    // The folder's own node never refuses the read key that is in the folder now.
    const { token: sent } = contact.credentials.read;
    const isCurrent = sent !== undefined && sent === loadReadKey(dataFolder(folder.dataDir).readKey);
    throw hasCode(error, 'RPC_UNAUTHORISED') && isCurrent ? explainStranger() : error;
  });
  if (peerId !== contact.peerId || startedMs !== contact.startedMs) throw explainStranger();

  // A write that was meant for one chain must not be signed on another.
  folder.genesisHash ??= genesisHash;
  if (genesisHash === folder.genesisHash) return;

  throw new WattmeshError({
    code: 'CHAIN_CHANGED',
    message: `${folder.dataDir} now holds another chain`,
    remedy: 'to use that chain, create a new client or repeat the command',
    details: { dataDir: folder.dataDir, genesisHash, formerGenesisHash: folder.genesisHash },
  });
}

function openSession(folder: Folder, contact: Contact, purpose: Purpose): Session {
  const open = (use: Purpose): RpcClient =>
    createRpcClient({ ...folder.options, url: contact.url, ...contact.credentials[use] });
  const probe = open('read');
  const client = open(purpose);

  let isOpen = true;
  const close = (): void => {
    isOpen = false;
    probe.close();
    client.close();
  };

  // The token goes only to a node that has passed the check.
  const checked = checkNode(folder, contact, probe);
  checked.then(probe.close, close);

  // A new read key must not end the writes and subscriptions that use the token.
  const identify = ({ credentials, ...start }: Contact): object => ({ ...start, ...credentials[purpose] });

  return {
    serves: (latest) => isOpen && isDeepStrictEqual(identify(latest), identify(contact)),
    async send(request) {
      await checked;
      if (!isOpen) throw connectionError('ECONNRESET', contact.url);
      return request(client);
    },
    close,
  };
}

function createFolderClient(folder: Folder, purpose: Purpose): RpcClient {
  let session: Session | undefined;

  const connect = (contact: Contact): Session => {
    if (session?.serves(contact)) return session;

    session?.close();
    session = openSession(folder, contact, purpose);
    return session;
  };

  const send = async <T>(request: Request<T>): Promise<T> => {
    const contact = readContact(folder);
    try {
      return await connect(contact).send(request);
    } catch (error) {
      // The node restarted after the folder was read. It refuses a token before it runs the method, so nothing runs twice.
      if (!hasCode(error, 'RPC_UNAUTHORISED')) throw error;

      const latest = readContact(folder);
      if (isDeepStrictEqual(latest.credentials, contact.credentials)) throw error;
      return connect(latest).send(request);
    }
  };

  return createForwardingClient(send, () => session?.close());
}

/**
 * Returns a function that creates clients of the node in `dataDir`. They read the folder before each call, and all keep
 * to the chain that the first of them reached.
 */
export function openFolder(dataDir: string, options: Folder['options']): (purpose: Purpose) => RpcClient {
  const folder: Folder = { dataDir, options };
  return (purpose) => createFolderClient(folder, purpose);
}
