/** The options that set how a simulation or testnet begins, and what it prints at its end. */

export const START_OPTIONS = {
  date: {
    type: 'string',
    requiresArg: true,
    describe:
      'First day, YYYY-MM-DD: sets the sun, weather, weekday and the day in a price file (default: 2025-08-15, or from the config)',
  },
  'warm-up-days': {
    type: 'number',
    requiresArg: true,
    describe:
      'Days that the homes run before step 0, up to 7; 0 starts with empty batteries (default: 1; polito-2025 and --config: 0)',
  },
  'start-hour': {
    type: 'number',
    requiresArg: true,
    describe: 'Local hour of step 0, from 0 to 23 (default: from the preset or config)',
  },
} as const;

export const VERBOSE_OPTION = {
  type: 'boolean',
  default: false,
  describe: 'Print every figure, check and file instead of the short summary',
} as const;
