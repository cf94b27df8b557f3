/** Compares the feeder meter with the sum of the members' meters: a discrepancy is flagged, never allocated. */
import { NETWORK_OPERATOR } from '../protocol/accounts.ts';
import { BPS_ONE } from '../protocol/units.ts';
import type { BlockContext } from './context.ts';
import type { AuditedMember } from './policies/interface.ts';

/** Flags a step whose net imports differ by more than the tolerance, a share of the larger gross flow. */
export function checkFeeder(context: BlockContext, step: number, members: readonly AuditedMember[]): void {
  const { state, genesis } = context;
  const reading = state.readings(step).find(({ account }) => account === NETWORK_OPERATOR);
  if (reading === undefined) return;

  const market = state.market();
  const { importRegisterWh, exportRegisterWh } = reading;
  state.setMarket({
    feederImportRegisterWh: importRegisterWh,
    feederExportRegisterWh: exportRegisterWh,
    feederNextStep: step + 1,
  });

  // The first reading, or one after a gap, does not give the flow of this step: it only sets the registers.
  if (market.feederNextStep !== step) return;

  const feederImportWh = importRegisterWh - market.feederImportRegisterWh;
  const feederExportWh = exportRegisterWh - market.feederExportRegisterWh;
  if (feederImportWh < 0 || feederExportWh < 0) return;

  let membersImportWh = 0;
  let membersExportWh = 0;
  for (const { importWh, exportWh } of members) {
    membersImportWh += importWh;
    membersExportWh += exportWh;
  }

  const gapWh = Math.abs(feederImportWh - feederExportWh - (membersImportWh - membersExportWh));
  const grossWh = Math.max(feederImportWh + feederExportWh, membersImportWh + membersExportWh);
  const allowedWh = (BigInt(grossWh) * BigInt(genesis.params.feederToleranceBps)) / BigInt(BPS_ONE);

  context.receipts.feederChecks.push({
    step,
    feederImportWh,
    feederExportWh,
    membersImportWh,
    membersExportWh,
    substituted: members.filter(({ metering }) => metering === 'substituted').length,
    isOutside: BigInt(gapWh) > allowedWh ? 1 : 0,
  });
}
