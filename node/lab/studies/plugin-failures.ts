/** The failures of a run's plug-ins, for a caller that prints no summary. */

import { type ControllerReport, describeController } from '../../outputs/reports/controller.ts';
import { describeStrategyFailures, type StrategyReport } from '../../outputs/reports/strategy.ts';

export function listPluginFailures(summary: {
  controller?: ControllerReport;
  strategy?: StrategyReport;
}): string[] {
  const { controller, strategy } = summary;
  const failed = controller?.firstFault ? { ...controller, effect: null, unitWarning: undefined } : undefined;
  return [...describeController(failed), ...describeStrategyFailures(strategy)];
}
