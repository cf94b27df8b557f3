/** What a run prints about its controller. */

/** A simulation's summary leaves such a controller out. */
export function describeIdleController(
  { controller }: { controller?: string | undefined },
  summary: { controller?: unknown },
): string[] {
  if (controller === undefined || summary.controller !== undefined) return [];
  return [
    `${controller} changed no proposal and never failed, so the results are those without a controller.`,
  ];
}
