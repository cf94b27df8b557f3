/** The errors of a request to a weather or price service. */
import { WattmeshError } from '../../../platform/util/errors.ts';

/** Where a request goes. `proxy` is the name of its proxy's environment variable. */
export interface Route {
  readonly url: string;
  readonly proxy: string | undefined;
}

/** The codes of undici's errors whose message is the status with which a proxy refused. */
const PROXY_REFUSALS: readonly string[] = ['UND_ERR_ABORTED', 'UND_ERR_INVALID_ARG'];

/** Such as ` through the proxy in HTTPS_PROXY`; empty for a direct request. */
export const formatProxy = (proxy: unknown): string =>
  proxy === undefined ? '' : ` through the proxy in ${proxy}`;

/** `fetch` says only "fetch failed", and keeps the reason in `cause`: one for each address that it tried. */
function describeCause(error: unknown, isProxied: boolean): string {
  if (error instanceof AggregateError) return describeCause(error.errors[0], isProxied);
  if (!(error instanceof Error)) return String(error);

  // The message of a failed connection quotes the proxy's address.
  const { code } = error as { code?: unknown };
  const isHidden = isProxied && typeof code === 'string' && !PROXY_REFUSALS.includes(code);
  const own = isHidden ? code : error.message.trim();
  return error.cause === undefined ? own : `${own}: ${describeCause(error.cause, isProxied)}`;
}

export function unreachable({ url, proxy }: Route, cause: unknown): WattmeshError {
  const { host, hostname } = new URL(url);
  const isProxied = proxy !== undefined;
  const advice = isProxied ? `check ${proxy}, or add ${hostname} to NO_PROXY` : 'check the connection';

  return new WattmeshError({
    code: 'WEATHER_UNREACHABLE',
    message: `no response from ${host}${formatProxy(proxy)}: ${describeCause(cause, isProxied)}`,
    remedy: `${advice}; cached weather or the built-in climatology is used meanwhile`,
    // The log would show the cause whole.
    cause: isProxied ? undefined : cause,
  });
}

export function refused({ url, proxy }: Route, status: number, text: string): WattmeshError {
  const reason = /"reason"\s*:\s*"([^"]{1,200})/.exec(text)?.[1];
  return new WattmeshError({
    code: 'WEATHER_REFUSED',
    message: `${new URL(url).host} returned ${status}${formatProxy(proxy)}${reason === undefined ? '' : `: ${reason}`}`,
    remedy: 'check the location, dates and weather service address; 429 means its rate limit was reached',
    details: { status, proxy },
  });
}

/** `how` continues "HOST redirects". */
export function badRedirect({ url, proxy }: Route, how: string): WattmeshError {
  return new WattmeshError({
    code: 'WEATHER_REFUSED',
    message: `${new URL(url).host} redirects ${how}${formatProxy(proxy)}`,
    remedy: "check the weather service's address",
  });
}
