/** Why the RPC server cannot listen; shared by the server and `wattmesh doctor`. */
import { WattmeshError } from '../../platform/util/errors.ts';
import { hostAndPort } from '../../platform/util/hosts.ts';
import { isLoopback } from './guard.ts';

interface Listener {
  host: string;
  port: number;
  insecureNonLoopback?: boolean | undefined;
}

/** Throws RPC_NOT_LOOPBACK. */
export function requireLoopback({ host, insecureNonLoopback }: Listener): void {
  if (!isLoopback(host) && insecureNonLoopback !== true) {
    throw new WattmeshError({
      code: 'RPC_NOT_LOOPBACK',
      message: `refusing to listen on ${host}: RPC would be exposed to the network without encryption`,
      remedy: 'listen on 127.0.0.1, or allow it explicitly behind a proxy or in a closed network',
      details: { host },
    });
  }
}

export function rpcListenError(cause: NodeJS.ErrnoException, { host, port }: Listener): WattmeshError {
  const busy = cause.code === 'EADDRINUSE';
  return new WattmeshError({
    code: busy ? 'RPC_PORT_BUSY' : 'RPC_LISTEN_FAILED',
    message: busy
      ? `port ${port} on ${host} is in use by another program`
      : `the RPC server cannot listen on ${hostAndPort(host, port)}: ${cause.message}`,
    remedy: busy
      ? 'stop that program, or choose another port in rpc.port (0 selects a free one)'
      : 'choose an address of this machine (rpc.host) and a port that this user may open (rpc.port)',
    details: { host, port },
    cause,
  });
}
