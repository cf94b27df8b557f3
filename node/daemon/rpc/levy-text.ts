/** What the regulator's levies fall on, for the command line and the dashboard. */

/** Follows "levy on". */
export const LEVY_BASES = {
  import: 'import that is not shared',
  export: 'export that is not shared',
} as const;

/** The meters decide what is shared, so a trade does not avoid a levy. */
export const LEVY_RULES = {
  import: `The import levy is paid on metered ${LEVY_BASES.import}, even if it was bought from a neighbour, and on all of an estimate or a late reading.`,
  export: `The export levy is paid on metered ${LEVY_BASES.export}, even if it was sold to a neighbour, and on all of a late reading.`,
} as const;

export interface StepLevies {
  readonly importLevyMicroEurPerKwh: number;
  readonly exportLevyMicroEurPerKwh: number;
}

/** One sentence for each levy that any of these steps has. */
export function explainLevies(steps: readonly (StepLevies | undefined)[]): string[] {
  const directions = ['import', 'export'] as const;
  return directions
    .filter((direction) => steps.some((step) => (step?.[`${direction}LevyMicroEurPerKwh`] ?? 0) > 0))
    .map((direction) => LEVY_RULES[direction]);
}
