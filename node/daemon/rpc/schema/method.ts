import * as z from 'zod';

/** Access levels in ascending order; each includes the previous ones. */
export const ACCESS_LEVELS = ['read', 'member', 'regulator', 'admin'] as const;
export type Access = (typeof ACCESS_LEVELS)[number];

/** What a read shows: the community's data, also the home's raw meter readings, or nothing about either. */
export type Exposure = 'community' | 'readings' | 'nothing';

/** The reads that need the key: `all` on a members-only node, `readings` on any other with a real meter, and otherwise `none`. */
export type PrivateReads = 'all' | 'readings' | 'none';

/** One row of the method table, from which validation, types, documentation and the client derive. */
export interface MethodDefinition<P extends z.ZodObject, R extends z.ZodType> {
  readonly summary: string;
  readonly access: Access;
  /** Whether a call may change something, and so runs even if its client has left. Default: if it needs the token. */
  readonly writes?: boolean;
  /** Decides where a read needs the read key. Default: `community`, so that a new method is private. */
  readonly exposes?: Exposure;
  /** Whether a light node serves it: all data that it reads must be local or proven. */
  readonly light: boolean;
  /** Default limit, shared by all clients without the token; absent: no limit of its own. */
  readonly callsPerMinute?: number;
  /** The node signs a new transaction for each call, so only a call with a `requestId` may be repeated. */
  readonly signs?: boolean;
  /** Only over WebSocket. */
  readonly webSocketOnly?: boolean;
  /** Positional parameters follow the order of its keys; built at the first use. */
  readonly params: () => P;
  readonly result: () => R;
  readonly example: () => { params: z.input<P>; result: z.input<R> };
  /** Rewrites positional parameters whose first position accepts several types. */
  readonly alignPositional?: (values: readonly unknown[]) => readonly unknown[];
}

const noParams = () => z.strictObject({});

/** A definition whose schemas are built once, at the first call. Without `params`, the method takes none. */
export function method<R extends z.ZodType, P extends z.ZodObject = ReturnType<typeof noParams>>(
  definition: Omit<MethodDefinition<P, R>, 'params'> & { readonly params?: () => P },
): MethodDefinition<P, R> {
  const { params = noParams as () => P, result, writes = definition.access !== 'read' } = definition;
  return { ...definition, writes, params: once(params), result: once(result) };
}

function requestIdParam() {
  return z
    .string()
    .min(1)
    .max(128)
    .optional()
    .describe(
      'repeating the call with this id returns the first answer and submits nothing; kept for 7 days',
    );
}

export function repeatedField() {
  return z
    .boolean()
    .optional()
    .describe(
      "true: the requestId was used before, so this is that call's answer and nothing new was placed",
    );
}

/** A method that signs a transaction. Its last parameter is `requestId`. */
export function signingMethod<Shape extends z.ZodRawShape, Answer extends z.ZodRawShape>(
  definition: MethodDefinition<z.ZodObject<Shape, z.core.$strict>, z.ZodObject<Answer, z.core.$strict>>,
) {
  const params = () => definition.params().extend({ requestId: requestIdParam() });
  const result = () => definition.result().extend({ repeated: repeatedField() });
  const extended = { ...definition, signs: true, params, result };
  type Extended = MethodDefinition<ReturnType<typeof params>, ReturnType<typeof result>>;
  return method<ReturnType<typeof result>, ReturnType<typeof params>>(extended as Extended);
}

function once<T>(make: () => T): () => T {
  let made: T | undefined;
  return () => (made ??= make());
}
