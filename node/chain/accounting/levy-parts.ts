/** A step's levy by direction, for statements and invoices. */
import type { SettledIncentives } from '../protocol/incentives.ts';
import { valueNanoEur } from '../protocol/units.ts';

interface LevyPart {
  readonly energyWh: number;
  readonly rateMicroEurPerKwh: number;
  readonly amountNanoEur: bigint;
}

export type LevyParts = Record<'import' | 'export', LevyPart>;

/** A late reading pays only the levy that its estimates have not paid; each energy corresponds to its amount. */
export function splitLevy(incentives: SettledIncentives): LevyParts {
  const { levyNanoEur, leviedExportWh, importLevyMicroEurPerKwh, exportLevyMicroEurPerKwh } = incentives;
  const part = (rateMicroEurPerKwh: number, amountNanoEur: bigint): LevyPart => ({
    energyWh: amountNanoEur === 0n ? 0 : Math.round(Number(amountNanoEur) / rateMicroEurPerKwh),
    rateMicroEurPerKwh,
    amountNanoEur,
  });

  const due = valueNanoEur(leviedExportWh, exportLevyMicroEurPerKwh);
  const onExport = due < levyNanoEur ? due : levyNanoEur;
  return {
    import: part(importLevyMicroEurPerKwh, levyNanoEur - onExport),
    export: part(exportLevyMicroEurPerKwh, onExport),
  };
}
