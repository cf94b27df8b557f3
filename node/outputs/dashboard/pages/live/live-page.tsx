/** The community now: energy of the step, price, phases of the steps in progress, newest trades. */

import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { nameFigure } from '../../app/figures.ts';
import { Await, Figure, Figures, Panel, StepChoice } from '../../app/parts.tsx';
import { RangeHeading } from '../../app/range.tsx';
import { UnknownFigure } from '../../app/unknown.tsx';
import { stepOf, usePageQuery } from '../../app/urls.ts';
import { energy, money, share } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useEnding, useOpeningStep } from '../../rpc/ended.ts';
import { useRpc } from '../../rpc/queries.ts';
import { WorseOffHomes } from '../home-savings.tsx';
import { DayPanel, OutcomeFigures, OutcomeNotes } from '../outcome.tsx';
import { AllFigures } from './all-figures.tsx';
import { CurrentLevyNote, CurrentPrices } from './current-prices.tsx';
import { EnergyFlows } from './energy-flows.tsx';
import { NewestTrades } from './newest-trades.tsx';
import { NodesAtWork } from './nodes-at-work.tsx';
import { newestSettledStep } from './settled-step.ts';
import { sharedSum } from './shared-sum.ts';
import { StepPhases } from './step-phases.tsx';

const text = messages.live;

type Kpis = Result<'community_getKpis'>;

export function LivePage() {
  const query = usePageQuery();
  const opening = useOpeningStep();
  const info = useRpc('chain_getInfo', {});
  const kpis = useRpc('community_getKpis', {});
  return (
    <>
      <RangeHeading title={text.title} />
      <OutcomeFigures>
        <Figure
          label={nameFigure('meteredLocalShare')}
          value={share(kpis.data?.meteredLocalShareBps ?? null)}
          hint={text.localShareHint}
        />
      </OutcomeFigures>
      <div className="grid overview">
        <DayPanel />
        <Panel title={text.nodes}>
          <NodesAtWork />
        </Panel>
      </div>
      <Await query={kpis}>{(data) => <KeyFigures kpis={data} />}</Await>
      <Await query={info}>
        {({ step: delivering, marketClockMs, ended }) => {
          const latest = Math.max(0, delivering);
          // Default to the newest settled step, which has all its energy; the delivering step has only agreed trades.
          const settled = kpis.data && newestSettledStep(kpis.data);
          const step = stepOf(query, latest) ?? opening ?? settled ?? latest;
          return (
            <div className="grid">
              <WorseOffHomes />
              <Panel title={text.flows} wide>
                <StepChoice step={step} latest={latest} followsLatest />
                <EnergyFlows step={step} />
              </Panel>
              {!ended && (
                <Panel title={text.phases}>
                  <StepPhases delivering={delivering} marketClockMs={marketClockMs} />
                </Panel>
              )}
              <Panel title={text.recent} wide={Boolean(ended)}>
                <NewestTrades />
              </Panel>
            </div>
          );
        }}
      </Await>
    </>
  );
}

/** Price now and next, and sums over all settled steps. `kpis` also counts trades that await their readings. */
function KeyFigures({ kpis }: { kpis: Kpis }) {
  const hasEnded = useEnding() !== undefined;
  const hasSettled = kpis.settledSteps > 0;
  const toStep = newestSettledStep(kpis) ?? 0;
  const read = useRpc('community_getKpis', { toStep }, { enabled: hasSettled });
  const settled = hasSettled ? read.data : undefined;
  const { residualNanoEur } = kpis.balances;
  const isSound = residualNanoEur === '0' && kpis.residualWh === 0;
  return (
    <>
      <Figures source={kpis.asOf}>
        {!hasEnded && <CurrentPrices />}
        {hasSettled && settled === undefined && (
          <UnknownFigure label={nameFigure('boughtGridWh')} requests={[read]} />
        )}
        {settled !== undefined && (
          <Figure
            label={nameFigure('boughtGridWh')}
            value={energy(settled.energy.gridBuyWh)}
            hint={text.fromAggregatorHint}
          />
        )}
        <Figure
          label={messages.app.books}
          value={isSound ? messages.app.balanced : messages.app.unbalanced}
          hint={isSound ? text.sound : text.unsound(energy(kpis.residualWh), money(residualNanoEur))}
          bad={!isSound}
        />
      </Figures>
      {!hasEnded && <CurrentLevyNote />}
      <OutcomeNotes>{settled !== undefined && <p>{sharedSum(settled)}</p>}</OutcomeNotes>
      {settled !== undefined && <AllFigures figures={settled.figures} />}
    </>
  );
}
