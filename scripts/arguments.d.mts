import type { ParseArgsConfig, parseArgs } from 'node:util';

export function parseArguments<T extends ParseArgsConfig>(
  usage: string,
  config: T,
): ReturnType<typeof parseArgs<T>>;
