/** What a caller without the read key learns from warnings about a home's devices. */
import { ERRORS, type ErrorCode } from '../../platform/util/error-codes/registry.ts';
import type { Warning } from '../rpc/schema/warnings.ts';

/**
 * These warnings may quote a reading or a home's report, or repeat another warning that does. They are matched by
 * family, so that a new one is private too. Their remedies quote no figure.
 */
const ABOUT_DEVICES = /^(?:METER|MAIN_METER|READING|BATTERY|CONTROLLER|HOME_REPORT|HOME_SENSORS)_/;

/** Replaces the message of a warning about a device with the general description of its code. */
export function withholdFigures(warning: Warning): Warning {
  if (!ABOUT_DEVICES.test(warning.code)) return warning;

  const [, description] = ERRORS[warning.code as ErrorCode];
  const clause = description.charAt(0).toLowerCase() + description.slice(1, -1);
  return { ...warning, message: `${clause} (the details need the node's read key)` };
}
