/** Each outcome of a message, explained for users. */
import { MAX_PAYLOAD_BYTES, type MessageOutcome } from './reading.ts';

export const OUTCOME_CAUSES: Readonly<Record<MessageOutcome, string>> = {
  stored: 'the reading is new and in order',
  delayed: 'the reading was measured more than a minute before it arrived',
  'out-of-order': 'the reading fills a gap in the sequence',
  restamped: "the meter's clock differs from the community's calendar, so the time of arrival counts",
  duplicate: 'the message repeats a stored reading, or adds nothing to one of the same instant',
  ignored: 'the message has no energy register that counts',
  retained: 'the broker replayed a retained message that is not known to be recent',
  malformed: 'the payload does not have the configured format',
  oversized: `the payload is larger than ${MAX_PAYLOAD_BYTES} bytes`,
  'not-finite': 'a value is NaN or infinite',
  negative: 'a register or sequence is negative',
  'out-of-range': 'a value is outside the range that can be stored',
  'no-register': 'the payload has no importWh',
  'unknown-meter': 'the topic belongs to no configured meter',
  'wrong-meter': 'the meterId in the payload differs from the topic',
  'bad-signature': "the signature does not match the meter's key",
  backwards: 'a register is lower than before',
  implausible: 'a register rose faster than the power limit (maxPowerW) allows',
  conflict: 'the sequence number is already stored with other values',
  expired: 'the reading is older than metering.keepDays',
};
