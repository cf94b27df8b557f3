/** The methods with `signs` in the method table, for clients, which do not load its schemas. */
const NAMES = [
  'market_submitOrder',
  'market_cancelOrder',
  'member_register',
  'member_appeal',
  'member_report',
  'member_update',
  'member_leave',
  'member_recordMeter',
  'regulator_registerHome',
  'regulator_propose',
  'regulator_cosign',
] as const;

export type SigningMethod = (typeof NAMES)[number];

export const SIGNING_METHODS: ReadonlySet<string> = new Set(NAMES);
