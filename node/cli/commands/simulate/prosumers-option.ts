/** The `--prosumers` option of `simulate run` and `simulate compare`. */
export const PROSUMERS_OPTION = {
  type: 'number',
  requiresArg: true,
  conflicts: 'community',
  describe: 'Number of members, miners included (default: from the preset or config)',
} as const;
