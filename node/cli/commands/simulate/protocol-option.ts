/** The `--protocol` option of the simulate commands. */
export const PROTOCOL_OPTION = {
  type: 'number',
  choices: [5, 6, 7],
  requiresArg: true,
  describe:
    'Protocol version; 5 has no netting, 6 no announced incentives (default: 7; polito-2025 and --config: 5)',
} as const;
