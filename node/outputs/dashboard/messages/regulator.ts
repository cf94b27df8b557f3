/** Text of the regulator page. */
import { many } from './many.ts';

const TRADES_STAND = 'Negotiated trades that are already on the chain stand, and are billed.';

export const regulator = {
  title: 'Regulator',
  objective: 'Objective',
  objectives: {
    none: 'None',
    'maximise-p2p': 'Local trade',
    'maximise-renewables': 'Renewables',
    'maximise-community-profit': 'Community profit',
    'maximum-chaos': 'Chaos',
    'rush-hours': 'Less grid use in rush hours',
  },
  tiersUnused: 'No bonus or penalty tiers apply.',
  announcedOnly: (objective: string) =>
    `The objective "${objective}" works through the levies and rewards that the regulator's node announces.`,
  fund: 'Community fund',
  aggregatorFee: 'Grid margin',
  networkFee: 'Network fee',
  networkFeeHint: 'of the price, on trades between neighbourhoods',
  rules: 'Rules in force',
  feesHint: 'of the reference price',
  bonuses: 'Bonus',
  penalties: 'Penalty',
  tier: (factor: string, steps: string) => `${factor} from ${many(steps, 'qualifying step')}`,
  noTiers: 'none',
  fundLimit:
    'Bonuses are paid only as far as the fund can pay; an empty fund pays none, whatever the factor.',
  shared: 'Incentive',
  sharedHint: 'on shared energy',
  sharing: (key: string, charges: string, vat: string, isProtected: boolean, reserve: string) =>
    `Netting uses the ${key} key. Charges on shared energy: ${charges} plus ${vat} VAT. Loss protection is ${isProtected ? 'on' : 'off'}. The fund refunds its balance above ${reserve} daily.`,
  keys: (threshold: string, keys: string, steps: string) =>
    `A policy change requires ${threshold} of ${many(keys, 'key')}, and takes effect ${many(steps, 'step')} after the last step that already takes orders.`,
  proposedNow: (step: string) => `One that is proposed now begins in step ${step}.`,
  pending: (step: string, objective: string) => `From step ${step}: ${objective}`,
  incentives: 'Announced levies and rewards',
  incentivesHint:
    'The fund returns its surplus in equal shares. Rates are shown after their caps, and rewards are paid only as far as the fund can afford them.',
  noIncentives: 'None are announced for the coming steps.',
  settledIncentives: 'Levies and rewards of settled steps',
  noSettledIncentives: 'None applied in these steps.',
  aboutRates: 'About these rates',
  fundPayments: 'Payments to and from the fund',
  inAllSteps: 'in all settled steps',
  period: 'Period',
  until: (time: string) => `to ${time}`,
  importLevy: 'Import levy',
  exportLevy: 'Export levy',
  sharedReward: 'Sharing reward',
  simulate: 'Policy simulation',
  simulateHint:
    'Replays the orders, negotiated trades, readings and observations of the last 96 steps under a different objective. Orders stay fixed: member reactions are not modelled.',
  replayedObjective: 'Objective to replay',
  simulateNow: 'Replay',
  replaying: 'Replaying …',
  propose: 'Sign and propose',
  unchanged: (objective: string) =>
    `"${objective}" already applies or is scheduled, so there is nothing to sign.`,
  nodePolicyStays:
    'The regulator\'s node announces these levies whenever the chain has no objective. To stop them, remove "nodePolicy" from its node.json, and restart it.',
  policyFileRules:
    'This node runs a policy file, which decides all levies and rewards. An objective changes only the bonus and penalty tiers.',
  replayOf: (objective: string) => `Replay under "${objective}"`,
  leftOut:
    'This replay leaves out all announced levies and rewards, also those that this objective would bring. Members can therefore pay much more or less than it shows. The command "wattmesh simulate compare" includes them.',
  asMetered: (figure: string) => `${figure}, as metered`,
  replayed: 'Steps replayed',
  exact: (exact: boolean) =>
    exact ? 'replaying the actual policy reproduces the chain' : 'the replay does not reproduce the chain',
  bonusesPaid: 'Rewards and bonuses',
  penaltiesPaid: 'Levies and penalties',
  kpis: 'Community metrics',
  kpi: 'Metric',
  actual: 'Actual',
  simulated: 'Simulated',
  costs: "Members' costs",
  costsHint:
    "What each member paid for energy in the replayed steps. A miner's bill is lower, by the fees that it earned.",
  change: 'Difference',
  members: 'Counters and factors',
  rewardCount: 'Rewarded steps',
  penaltyCount: 'Penalised steps',
  bonus: 'Bonus',
  penalty: 'Penalty',
  acts: 'Actions',
  actsHint: "These actions require the regulator's node and its RPC token.",
  registrations: 'Pending registrations',
  noRegistrations: 'No pending registrations.',
  admit: 'Admit',
  sanction: 'Sanctions',
  evidence: 'Evidence',
  evidenceHint: 'transaction or block ID',
  forSteps: 'Duration (steps)',
  evidenceProblems: {
    malformed: "Enter the ID of a transaction or block, at least its first 4 digits, or a block's height.",
    unknown: 'No transaction or block matches this evidence. Check it, or enter all 64 digits.',
    several: 'Several IDs match this evidence. Enter more digits.',
  },
  cites: (id: string) => `The evidence is ${id}….`,
  sanctions: { suspend: 'Suspend', lift: 'Lift sanctions', expel: 'Expel' },
  admitNow: 'Admit this household',
  householdKey: 'Its key is',
  names: {
    admit: (registration: string) => `Admit the household of registration ${registration}`,
    suspend: (member: string, untilStep: number) => `Suspend ${member} through step ${untilStep - 1}`,
    lift: (member: string) => `Lift the sanctions on ${member}`,
    expel: (member: string) => `Expel ${member}`,
    policy: (objective: string) => `Change the objective to "${objective}"`,
  },
  preview: {
    admit: (neighbourhood: number, connection: string, credit: string) =>
      `It becomes a member in neighbourhood ${neighbourhood}, with a connection of ${connection} and a credit limit of ${credit}.`,
    suspend: (member: string, fromStep: number, untilStep: number) =>
      `${member} cannot trade from step ${fromStep} at the earliest, and can trade again in step ${untilStep}. ${TRADES_STAND}`,
    expel: (member: string, fromStep: number) =>
      `${member} is expelled for good, in step ${fromStep} at the earliest. Until then, "Lift sanctions" cancels it.`,
    lift: (member: string) => `This ends the suspension of ${member}.`,
    cancel: (member: string, fromStep: number) =>
      `This cancels the expulsion of ${member}, if a block includes it before step ${fromStep}.`,
    nothingToLift: (member: string) =>
      `${member} is neither suspended nor about to be expelled. This only undoes a sanction that still waits for a block.`,
  },
  decree: {
    signed: (action: string) => `Signed: ${action}.`,
    waiting: 'It waits for a block.',
    earliest: (step: number) => `It takes effect in step ${step} at the earliest.`,
    fates: {
      scheduled: (step: number) => `It takes effect in step ${step}.`,
      'in force': (step: number) => `It took effect in step ${step}.`,
    },
    dropped: (action: string) => `No block included this action, and the node has dropped it: ${action}.`,
    repeated: (action: string) =>
      `This repeated a request whose answer was lost, and that action is over: ${action}. To sign it anew, reload the page and send it again.`,
    needs: (missing: number, step: number) =>
      `It needs ${many(String(missing), 'more signature')} ${missing > 1 ? "besides this node's " : ''}before step ${step} begins.`,
    cosign: 'Command for the next signer',
    refused: (action: string, reason: string) =>
      `This action can no longer be cosigned: ${action}. ${reason} If it is still wanted, sign it again.`,
    tradesStand: TRADES_STAND,
  },
  details: 'Details',
  balanceChange: 'Change of balance',
  logged: {
    objective: (objective: string) => `objective: ${objective}`,
    height: (height: number) => `at height ${height}`,
    protocol: (version: number) => `protocol ${version}`,
    lastStep: (step: number) => `through step ${step}`,
    lifted: (planned: string, step: number) => `${planned}, but lifted in step ${step}`,
    replaced: (planned: string, step: number) => `${planned}, but replaced in step ${step}`,
  },
  log: 'Audit log',
  noActs: 'No entries yet.',
  act: 'Action',
  everybody: 'all members',
} as const;
