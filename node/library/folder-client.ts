/** Clients that find a node by its data folder, and follow it across restarts. */
import { existsSync } from 'node:fs';
import { createRpcClient, type RpcClient, type RpcClientOptions } from '../daemon/rpc/client.ts';
import { connectionError } from '../daemon/rpc/client-errors.ts';
import { createForwardingClient, type Request } from '../daemon/rpc/client-forwarding.ts';
import { loadReadKey } from '../daemon/rpc/read-key.ts';
import { dataFolder } from '../inputs/config/data-folder.ts';
import { guardReadKey, isUnproven, readGuardedToken } from '../inputs/config/folder-secrets.ts';
import { readRunningFile } from '../inputs/config/running-file.ts';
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
  const token = readGuardedToken(dataDir);
  const readKey = options.readKey ?? guardReadKey(loadReadKey(dataFolder(dataDir).readKey), token);
  const credentials = {
    read: { token: readKey ?? undefined },
    write: { token: token ?? undefined },
  };
  return { url: options.url ?? url, peerId, startedMs, credentials };
}

/** Secrets differ also in their checks, which JSON represents by their ids. */
const isSame = (a: object, b: object): boolean => JSON.stringify(a) === JSON.stringify(b);

async function checkNode(folder: Folder, contact: Contact, client: RpcClient): Promise<void> {
  // A killed node leaves its address behind. Another node on that port answers a client that has no secret to guard.
  const { peerId, startedMs, genesisHash } = await client.call('node_info');
  if (peerId !== contact.peerId || startedMs !== contact.startedMs) {
    throw explainAbsence(
      folder.dataDir,
      `: the one at ${contact.url} is not the one that last started there`,
    );
  }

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
  const client = createRpcClient({ ...folder.options, url: contact.url, ...contact.credentials[purpose] });

  let isOpen = true;
  const close = (): void => {
    isOpen = false;
    client.close();
  };

  const checked = checkNode(folder, contact, client);
  checked.catch(close);

  // A new read key must not end the writes and subscriptions that use the token.
  const identify = ({ credentials, ...start }: Contact): object => ({ ...start, ...credentials[purpose] });

  return {
    serves: (latest) => isOpen && isSame(identify(latest), identify(contact)),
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
      // The node restarted after the folder was read. Either refusal comes before the method runs, so nothing runs twice.
      if (!isUnproven(error) && !hasCode(error, 'RPC_UNAUTHORISED')) throw error;

      const latest = readContact(folder);
      if (isSame(latest.credentials, contact.credentials)) throw error;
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
