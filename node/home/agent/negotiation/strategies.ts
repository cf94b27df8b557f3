import { bestResponse } from './best-response.ts';
import { concession } from './concession.ts';
import type { NegotiationStrategy } from './interface.ts';
import { zeroIntelligence } from './zero-intelligence.ts';

/** The shipped strategies by name; the first is the default: it reaches the highest welfare (`welfare.slow.test.ts`). */
export const NEGOTIATION_STRATEGIES = {
  concession,
  'best-response': bestResponse,
  'zero-intelligence': zeroIntelligence,
} as const satisfies Record<string, NegotiationStrategy>;
