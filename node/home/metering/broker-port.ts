/** Why the embedded broker cannot listen; shared by the broker and `wattmesh doctor`. */
import { WattmeshError } from '../../platform/util/errors.ts';
import { hostAndPort } from '../../platform/util/hosts.ts';

export function brokerListenError(
  cause: Error,
  { host, port }: { host: string; port: number },
): WattmeshError {
  return new WattmeshError({
    code: 'METER_BROKER_PORT',
    message: `the broker cannot listen on ${hostAndPort(host, port)}: ${cause.message}`,
    remedy: 'choose another metering.port (0 selects a free one), or use an external broker URL',
    cause,
  });
}
