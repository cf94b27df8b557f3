/** SSZ types of announced levies and rewards; from version 7 (docs/protocol/incentives.md). */
import { ContainerType, ListCompositeType, type ValueOf } from '@chainsafe/ssz';
import { StructType } from './batched-roots.ts';
import { Uint32, Uint64 } from './ssz-basic.ts';

/** The most steps that can be announced at once: two days of one-minute steps. */
export const MAX_ANNOUNCED_STEPS = 2880;

const RATES = {
  /** Charged on metered import and export that was not shared. */
  importLevyMicroEurPerKwh: Uint32,
  exportLevyMicroEurPerKwh: Uint32,
  /** Paid to each member on its own shared energy, imported or exported. */
  sharedRewardMicroEurPerKwh: Uint32,
};

export const AnnouncedStep = new StructType({ step: Uint32, ...RATES }, { typeName: 'AnnouncedStep' });

export const AnnouncePayload = new ContainerType(
  { entries: new ListCompositeType(AnnouncedStep, MAX_ANNOUNCED_STEPS) },
  { typeName: 'AnnouncePayload' },
);

/** The highest levies announced since a member's last reading, and the amount it has paid on estimates since then. */
const OpenLevy = new StructType(
  { member: Uint32, importLevyMicroEurPerKwh: Uint32, exportLevyMicroEurPerKwh: Uint32, paidNanoEur: Uint64 },
  { typeName: 'OpenLevy' },
);

export const IncentiveState = new ContainerType(
  {
    /** Announcements for unsettled steps, in ascending order. */
    announced: new ListCompositeType(AnnouncedStep, 4096),
    /** Sorted by member, ascending. */
    openLevies: new ListCompositeType(OpenLevy, 65_536),
  },
  { typeName: 'IncentiveState' },
);

/** A member's levy and reward in a step, with the rates that applied to it. */
export const SettledIncentives = new ContainerType(
  {
    ...RATES,
    leviedImportWh: Uint32,
    leviedExportWh: Uint32,
    /** Paid to the fund. */
    levyNanoEur: Uint64,
    /** Paid from the fund. */
    rewardNanoEur: Uint64,
  },
  { typeName: 'SettledIncentives' },
);

export type AnnouncedStep = ValueOf<typeof AnnouncedStep>;
export type IncentiveRates = Omit<AnnouncedStep, 'step'>;
export type OpenLevy = ValueOf<typeof OpenLevy>;
export type SettledIncentives = ValueOf<typeof SettledIncentives>;

export const RATE_FIELDS = Object.keys(RATES) as readonly (keyof IncentiveRates)[];

export const NO_RATES: Readonly<IncentiveRates> = {
  importLevyMicroEurPerKwh: 0,
  exportLevyMicroEurPerKwh: 0,
  sharedRewardMicroEurPerKwh: 0,
};

export const isSameRates = (a: IncentiveRates, b: IncentiveRates): boolean =>
  RATE_FIELDS.every((field) => a[field] === b[field]);
