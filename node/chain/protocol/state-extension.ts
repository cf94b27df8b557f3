/** Access to `State.extension` for `state-store.ts`, under the same rules for views. */

import type { CompositeViewDU } from '@chainsafe/ssz';
import { computeBalanceNanoEur } from './accounts.ts';
import { Authorities, GENESIS_AUTHORITIES } from './authority-types.ts';
import { type AnnouncedStep, IncentiveState } from './incentives.ts';
import {
  Balance,
  ClearedStep,
  type FullState,
  NO_UPGRADES,
  State,
  StateExtension,
  VersionSchedule,
} from './state.ts';
import type { ExtensionMethods } from './state-interface.ts';

type StateView = CompositeViewDU<typeof FullState>;
type IncentiveMethods = Pick<
  ExtensionMethods,
  'addIncentives' | 'announced' | 'setAnnounced' | 'openLevies' | 'setOpenLevies'
>;

export interface KnownExtension {
  announced: readonly AnnouncedStep[] | null;
  authorities: Readonly<Authorities> | null;
  schedule: Readonly<VersionSchedule> | null;
}

function createIncentiveMethods(view: StateView, known: KnownExtension): IncentiveMethods {
  const isPresent = () =>
    State.isExtendedTree(view.node) && StateExtension.isExtendedTree(view.extension.node);
  const { announced, openLevies } = IncentiveState.fields;

  return {
    addIncentives() {
      if (isPresent()) return;
      view.extension.incentives = IncentiveState.defaultViewDU();
      view.commit();
    },
    announced() {
      known.announced ??= isPresent() ? view.extension.incentives.announced.getAllReadonlyValues() : [];
      return known.announced;
    },
    setAnnounced(entries) {
      view.extension.incentives.announced = announced.toViewDU(entries.map((entry) => ({ ...entry })));
      known.announced = null;
    },
    openLevies: () => (isPresent() ? view.extension.incentives.openLevies.getAllReadonlyValues() : []),
    setOpenLevies(levies) {
      view.extension.incentives.openLevies = openLevies.toViewDU(levies.map((levy) => ({ ...levy })));
    },
  };
}

export function createExtensionMethods(view: StateView, known: KnownExtension): ExtensionMethods {
  const isExtended = () => State.isExtendedTree(view.node);
  const clearedSteps = () => {
    const list = view.extension.clearedSteps;
    list.commit();
    return list;
  };

  return {
    ...createIncentiveMethods(view, known),
    extend() {
      if (isExtended()) return;
      view.extension = StateExtension.extended.getViewDU(StateExtension.defaultViewDU().node);
      view.commit();
    },
    authorities() {
      known.authorities ??= isExtended() ? view.extension.authorities.toValue() : GENESIS_AUTHORITIES;
      return known.authorities;
    },
    setAuthorities(authorities) {
      view.extension.authorities = Authorities.toViewDU(authorities);
      known.authorities = null;
    },
    schedule() {
      known.schedule ??= isExtended() ? view.extension.schedule.toValue() : NO_UPGRADES;
      return known.schedule;
    },
    setSchedule(schedule) {
      view.extension.schedule = VersionSchedule.toViewDU(schedule);
      known.schedule = null;
    },
    clearedStep(step) {
      if (!isExtended()) return null;
      const found = clearedSteps()
        .getAllReadonly()
        .find((cleared) => cleared.step === step);
      return found?.toValue() ?? null;
    },
    pushClearedStep: (cleared) => view.extension.clearedSteps.push(ClearedStep.toViewDU(cleared)),
    dropClearedSteps(end) {
      if (!isExtended()) return;
      const kept = StateExtension.fields.clearedSteps.defaultViewDU();
      for (const cleared of clearedSteps().getAllReadonly()) if (cleared.step >= end) kept.push(cleared);
      view.extension.clearedSteps = kept;
    },
    meterRecords: () => (isExtended() ? view.extension.meters.getAllReadonlyValues() : []),
    setMeterRecords(records) {
      view.extension.meters = StateExtension.fields.meters.toViewDU(records);
    },
    nextOwnSteps: () => (isExtended() ? view.extension.nextOwnSteps.toValue() : []),
    setNextOwnStep(index, step) {
      const steps = view.extension.nextOwnSteps.toValue();
      while (steps.length < index) steps.push(0);
      steps[index] = step;
      view.extension.nextOwnSteps = StateExtension.fields.nextOwnSteps.toViewDU(steps);
    },
    savingsNanoEur() {
      const savings = isExtended() ? view.extension.savings.getAllReadonlyValues() : [];
      return Array.from({ length: view.members.length }, (_, member) =>
        computeBalanceNanoEur(savings[member] ?? Balance.defaultValue()),
      );
    },
    setSavingsNanoEur(savings) {
      view.extension.savings = StateExtension.fields.savings.toViewDU(
        savings.map((saving) => ({
          creditNanoEur: saving > 0n ? saving : 0n,
          debitNanoEur: saving < 0n ? -saving : 0n,
        })),
      );
    },
  };
}
