/** The logger interface. An error goes into the field `err`: under any other name, it loses its message and stack. */
export type Log = (
  level: 'debug' | 'info' | 'warn' | 'error',
  message: string,
  fields: Record<string, unknown> & { error?: never },
) => void;
