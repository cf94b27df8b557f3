/** The values of the setting `log.level`. */
export const LOG_THRESHOLDS = ['trace', 'debug', 'info', 'warn', 'error', 'silent'] as const;
export type LogThreshold = (typeof LOG_THRESHOLDS)[number];
