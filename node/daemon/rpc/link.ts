/**
 * The dashboard's link. A browser's history keeps every address, so the link holds a single-use code, which the page
 * exchanges for the read key.
 */
import { randomBytes } from 'node:crypto';
import type { FastifyInstance, FastifyReply } from 'fastify';
import { parseJsonLines } from '../../platform/files/json-lines.ts';
import { WattmeshError } from '../../platform/util/errors.ts';

export const LINK_ROUTES = ['/link/code', '/link/key'];

const VALID_MS = 10 * 60_000;
/** A further code replaces the oldest. */
const MAX_CODES = 100;

/** The body is one JSON string. A header would not do: a proxy adds the key there for users who must not learn it. */
function readSecret(body: unknown): string {
  const { entries } = parseJsonLines([String(body)], (value) => (typeof value === 'string' ? value : ''));
  return entries[0] ?? '';
}

function explainRefusal(): WattmeshError {
  return new WattmeshError({
    code: 'RPC_UNAUTHORISED',
    message: 'the key or code is wrong, used or expired',
    remedy: 'open a new link, which "wattmesh status" prints in a terminal',
  });
}

/** `/link/code` answers the read key with a new code. `/link/key` answers a code, or the key itself, with the key. */
export function addLinkRoutes(
  app: FastifyInstance,
  isReadKey: (given: string) => boolean,
  refuse: (reply: FastifyReply, error: WattmeshError) => FastifyReply,
): void {
  // Expiry uses the wall clock, because the monotonic one stands still while the computer sleeps.
  const codes = new Map<string, { key: string; expiresMs: number }>();

  app.post('/link/code', ({ body }, reply) => {
    const key = readSecret(body);
    if (!isReadKey(key)) return refuse(reply, explainRefusal());

    const code = randomBytes(16).toString('hex');
    codes.set(code, { key, expiresMs: Date.now() + VALID_MS });
    if (codes.size > MAX_CODES) codes.delete(codes.keys().next().value!);
    return reply.send({ code });
  });

  app.post('/link/key', ({ body }, reply) => {
    const given = readSecret(body);
    const issued = codes.get(given);
    codes.delete(given);

    // Replacing the key also voids its codes.
    const key = issued !== undefined && Date.now() < issued.expiresMs ? issued.key : given;
    return isReadKey(key) ? reply.send({ key }) : refuse(reply, explainRefusal());
  });
}
