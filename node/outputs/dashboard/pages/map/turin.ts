/**
 * The city divided into the presets' neighbourhoods, each point assigned to the nearest centre. For orientation only,
 * not official boundaries. Points are [longitude, latitude] in milli-degrees.
 */
export interface Area {
  readonly name: string;
  readonly outline: readonly (readonly [number, number])[];
}

export const AREAS: readonly Area[] = [
  {
    name: 'Centro',
    outline: [
      [7688, 45083],
      [7681, 45083],
      [7669, 45066],
      [7670, 45064],
      [7694, 45066],
    ],
  },
  {
    name: 'San Salvario',
    outline: [
      [7680, 45035],
      [7682, 45040],
      [7691, 45053],
      [7698, 45062],
      [7699, 45064],
      [7694, 45066],
      [7670, 45064],
      [7663, 45054],
      [7669, 45041],
    ],
  },
  {
    name: 'Crocetta',
    outline: [
      [7663, 45054],
      [7670, 45064],
      [7669, 45066],
      [7653, 45078],
      [7623, 45075],
      [7621, 45064],
    ],
  },
  {
    name: 'Aurora',
    outline: [
      [7717, 45095],
      [7714, 45104],
      [7707, 45111],
      [7665, 45095],
      [7667, 45091],
      [7681, 45083],
      [7688, 45083],
    ],
  },
  {
    name: 'Vanchiglia',
    outline: [
      [7699, 45064],
      [7705, 45070],
      [7714, 45080],
      [7719, 45090],
      [7717, 45095],
      [7688, 45083],
      [7694, 45066],
    ],
  },
  {
    name: 'Lingotto',
    outline: [
      [7630, 45006],
      [7655, 45003],
      [7671, 45010],
      [7677, 45025],
      [7680, 45035],
      [7669, 45041],
      [7621, 45030],
      [7621, 45025],
    ],
  },
  {
    name: 'Santa Rita',
    outline: [
      [7669, 45041],
      [7663, 45054],
      [7621, 45064],
      [7619, 45055],
      [7621, 45030],
    ],
  },
  {
    name: 'San Donato',
    outline: [
      [7644, 45109],
      [7636, 45104],
      [7624, 45082],
      [7623, 45075],
      [7653, 45078],
      [7667, 45091],
      [7665, 45095],
    ],
  },
  {
    name: 'Cit Turin',
    outline: [
      [7653, 45078],
      [7669, 45066],
      [7681, 45083],
      [7667, 45091],
    ],
  },
  {
    name: 'Barriera di Milano',
    outline: [
      [7707, 45111],
      [7700, 45117],
      [7680, 45122],
      [7657, 45118],
      [7644, 45109],
      [7665, 45095],
    ],
  },
];

/** The Po, from south to north. */
export const RIVER: readonly (readonly [number, number])[] = [
  [7672, 45010],
  [7678, 45025],
  [7683, 45040],
  [7692, 45053],
  [7699, 45062],
  [7706, 45070],
  [7716, 45080],
  [7726, 45088],
];
