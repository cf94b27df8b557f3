/** The measures by which a regulator can be judged. */

/** Those that describe every policy. */
export const GENERAL_MEASURES = [
  'grid-import',
  'local-share',
  'traded-energy',
  'peak-import',
  'self-consumption',
  'cost',
] as const;

export const MEASURES = [...GENERAL_MEASURES, 'rush-hours'] as const;
export type Measure = (typeof MEASURES)[number];

export const isMeasure = (name: unknown): name is Measure => MEASURES.includes(name as Measure);

export const OBJECTIVE_MEASURES: Readonly<Record<string, Measure>> = {
  'maximise-p2p': 'traded-energy',
  'maximise-renewables': 'self-consumption',
  'maximise-community-profit': 'cost',
  'maximum-chaos': 'local-share',
  'rush-hours': 'rush-hours',
};
