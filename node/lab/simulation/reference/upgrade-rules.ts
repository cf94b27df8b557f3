/** Protocol upgrades in the reference model: docs/protocol.md, section 16.2. */
import { NOBODY } from '../../../chain/protocol/accounts.ts';
import { payloadOf } from '../../../chain/protocol/codec.ts';
import { TransactionBody, type Upgrade } from '../../../chain/protocol/types.ts';
import { adminChecks, withNextAdminSequence } from './admin-rules.ts';
import {
  type Progress,
  type ReferenceExtension,
  versionOfState,
  withAction,
  withExtension,
} from './state.ts';
import { type Check, startMs } from './timing.ts';
import { ReferenceViolation } from './violation.ts';

const NO_INCENTIVES = { announced: [], openLevies: [] };

export function newExtension(version: number, fromStep: number): ReferenceExtension {
  return {
    activated: [{ version, fromStep }],
    pending: [],
    clearedSteps: [],
    savingsNanoEur: [],
    postings: { policyNextStep: 0, references: [] },
    meters: [],
    nextOwnSteps: [],
    ...(version === 7 && { incentives: NO_INCENTIVES }),
  };
}

type Clock = Pick<Progress, 'genesis' | 'clockMs'>;

function hasOpened({ genesis, clockMs }: Clock, step: number): boolean {
  return startMs(genesis, step) - genesis.params.orderWindowMs <= clockMs;
}

/** Whether the market clock has reached the activation time. */
export function isDue(clock: Clock, upgrade: Pick<Upgrade, 'fromStep'>): boolean {
  return hasOpened(clock, upgrade.fromStep - 1);
}

export function firstUnopenedStep(progress: Progress): number {
  let step = 0;
  while (hasOpened(progress, step)) step++;
  return step;
}

/** The first part of a block. Throws ReferenceViolation if a version after 7 is due. */
export function activateDueUpgrade(progress: Progress): Progress {
  const { extension } = progress.state;
  const upgrade = extension?.pending.find((pending) => isDue(progress, pending));
  if (upgrade === undefined) return progress;
  if (upgrade.version > 7) throw new ReferenceViolation(['PROTOCOL_UNSUPPORTED'], 'the block');
  const activated = [...extension!.activated, upgrade];
  const state = withExtension(progress.state, { activated, pending: [], incentives: NO_INCENTIVES });
  const action = { member: NOBODY, fromStep: upgrade.fromStep, untilStep: upgrade.version };
  return withAction({ ...progress, state }, 'upgrade-in-force', action);
}

export function upgradeChecks(progress: Progress, body: TransactionBody): Check[] {
  const upgrade = payloadOf(body, 'upgrade');
  const { version, fromStep } = upgrade;
  const { extension } = progress.state;
  if (extension === null) {
    return [
      ['UPGRADE_FILE', body.step !== fromStep || body.account !== 0 || body.sequence !== 0],
      ['UPGRADE_VERSION', version !== 6],
      ['TX_WINDOW_CLOSED', !isDue(progress, upgrade)],
    ];
  }

  const current = versionOfState(progress.state);
  const cancels = version === current && fromStep === 0 && extension.pending.length > 0;
  const earliest = firstUnopenedStep(progress) + 1 + progress.genesis.params.timeLockSteps;

  return [
    ...adminChecks(progress, body),
    ['UPGRADE_VERSION', !cancels && version !== current + 1],
    ['UPGRADE_TIME_LOCK', !cancels && fromStep < earliest],
  ];
}

export function applyUpgrade(progress: Progress, body: TransactionBody): Progress {
  const { version, fromStep } = payloadOf(body, 'upgrade');
  const action = { member: NOBODY, untilStep: version, transaction: TransactionBody.hashTreeRoot(body) };
  if (progress.state.extension === null) {
    const first = Math.max(fromStep, firstUnopenedStep(progress));
    const state = { ...progress.state, extension: newExtension(6, first) };
    return withAction({ ...progress, state }, 'upgrade-in-force', { ...action, fromStep: first });
  }
  const pending = version === versionOfState(progress.state) ? [] : [{ version, fromStep }];
  const state = withExtension(progress.state, { pending });
  return withNextAdminSequence(withAction({ ...progress, state }, 'upgrade', { ...action, fromStep }));
}
