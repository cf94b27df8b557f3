/** The `--protocol` option of the simulate commands. */
export const PROTOCOL_OPTION = {
  type: 'number',
  choices: [5, 6],
  requiresArg: true,
  describe: 'protocol version; 5 has no netting (default: 6; polito-2025 and --config: 5)',
} as const;
