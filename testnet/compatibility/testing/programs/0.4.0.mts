/** Typical uses of every export of 0.4.0. This file compiles against that release; never edit it to make a test pass. */
import {
  type ClearingRule,
  type Client,
  type ClientOptions,
  createClient,
  type MemberSavings,
  type NegotiationStrategy,
  type PlanCases,
  type PlanComparison,
  type PlanCosts,
  type PlanMember,
  type PlanOptions,
  type PlanOutcome,
  type PlanProgress,
  type PlanReport,
  type PlanStake,
  type PlanSweep,
  type PlanVariant,
  type PolicyDecision,
  type PolicyIncentive,
  type PolicyMember,
  type PolicyOutlook,
  type PolicyStep,
  type ProvenFact,
  plan,
  type RegulatorPolicy,
  type RpcEvents,
  type RpcMethods,
  type SavingsReport,
  type SavingsRow,
  type SimulateOptions,
  type StudyProgress,
  type Subscription,
  type SweepPoint,
  simulate,
  type UpcomingStep,
  type VerifiedProof,
  type VerifyOptions,
  verifyProof,
  WattmeshError,
} from 'wattmesh';
import {
  type Scenario,
  type ScenarioNet,
  startTestnet,
  type Testnet,
  type TestnetCheck,
  type TestnetNode,
  type TestnetOptions,
} from 'wattmesh/testnet';

export async function trade(url: string, token: string | undefined): Promise<number | null> {
  const options: ClientOptions = { url, token, ca: undefined, timeoutMs: 5000 };
  const client: Client = createClient(options);
  const readHeight = (block: RpcEvents['newBlock']): number => block.height;
  const blocks: Subscription = await client.subscribe('newBlock', ({ data }) => readHeight(data), {
    fromHeight: 1,
    resume: true,
  });

  const order: RpcMethods['market_submitOrder']['params'] = {
    side: 'buy',
    energyWh: 400,
    limitMicroEurPerKwh: 200_000,
  };
  const { id } = await client.call('market_submitOrder', order);
  const { blockHeight } = await client.waitForTransaction(id, { until: 'final', timeoutMs: 60_000 });

  await (blocks.unsubscribe() satisfies Promise<void>);
  await blocks.closed;
  client.close();
  return blockHeight;
}

export function explain(error: unknown): string {
  if (error instanceof WattmeshError && error.code === 'TX_DROPPED') return error.remedy + error.details.id;
  throw new WattmeshError({ code: 'USAGE', message: 'unexpected', remedy: 'try again', cause: error });
}

export function listProvenWh(file: string | Uint8Array, genesis: string): number[] {
  const options: VerifyOptions = { genesis, requireFinal: true, checkpoints: [] };
  const proof: VerifiedProof = verifyProof(file, options);
  return proof.facts.map((fact: ProvenFact) => (fact.subject === 'trade' ? fact.value.energyWh : 0));
}

export async function listSavings(text: string, signal: AbortSignal): Promise<[string, bigint][]> {
  const options: SimulateOptions = {
    community: text,
    variant: text,
    preset: text,
    marketOnly: true,
    steps: 4,
    warmUpDays: 0,
    date: text,
    startHour: 6,
    seed: text,
    protectMembers: false,
    optimum: undefined,
    out: text,
    signal,
    onProgress: ({ completedSteps, steps }: StudyProgress) => console.log(completedSteps / steps),
  };
  options.seed = 7;
  options.community?.endsWith('.json5');

  const report: SavingsReport = await simulate(options);
  const readSaving = (row: SavingsRow): bigint => BigInt(row.savingNanoEur);
  console.log(readSaving(report.total), report.capture?.toFixed(2), report.warnings.join());
  return report.members.map((member: MemberSavings) => [member.name, readSaving(member)]);
}

export async function listGains(community: string): Promise<number[]> {
  const onProgress = ({ completed, total }: PlanProgress) => console.log(completed / total);
  const options: PlanOptions = { community, sweep: 'Roof', out: 'plan', language: 'de', onProgress };
  const report: PlanReport = await plan(options);

  const variant: PlanVariant = report.variants[1];
  const comparison: PlanComparison = variant.comparison!;
  const outcome: PlanOutcome = comparison.optimum;
  const sweep: PlanSweep = report.sweep!;
  const pick = (cases: PlanCases<number>): number => cases.netted;
  const findGain = (costs: PlanCosts): number => costs.standAloneCost - costs.nettedCost;

  return [
    outcome.yearlyGain,
    ...variant.members.map((member: PlanMember) => findGain(member)),
    ...comparison.members.map((stake: PlanStake) => pick(stake.yearlyGain)),
    ...sweep.points.map((point: SweepPoint) => pick(point.ownersYearlyGain)),
  ];
}

const levy = ({ step, gridBuyPerKwh }: UpcomingStep): PolicyIncentive => ({
  step,
  importLevyPerKwh: gridBuyPerKwh / 10,
});

export const policy: RegulatorPolicy = {
  name: 'levy',
  measure: 'peak-import',
  onStart: async ({ upcoming }: PolicyOutlook) => ({ incentives: upcoming.map(levy) }),
  decide: ({ members, fund }: PolicyStep): PolicyDecision => ({
    rewards: members.map(({ id }: PolicyMember) => ({ member: id, amount: fund / members.length })),
    penalties: members.map(({ id, gridSoldWh }) => ({ member: id, amount: gridSoldWh / 1e5 })),
    suspensions: [{ member: 'p-0001', steps: 2, reason: 'undelivered' }],
    expulsions: [{ member: 'p-0002' }],
  }),
};

export const strategy: NegotiationStrategy = {
  choosePartners: (_view, partners, rng) => [{ account: partners[rng.below(2)].account, reason: 'drawn' }],
  firstOffer: (view, partner) => ({
    energyWh: view.freeWh,
    priceMicroEurPerKwh: partner.expectedMicroEurPerKwh,
    reason: 'expected',
  }),
  respond: (offer) =>
    offer.round < 4 ? { ...offer, action: 'counter', reason: 'again' } : { action: 'accept', reason: 'last' },
};

export const rule: ClearingRule = (book, terms) => ({
  fills: [
    {
      sellerIndex: 0,
      buyerIndex: book.count - 1,
      energyWh: book.energyWh[0],
      sellerPriceMicroEurPerKwh: book.limitMicroEurPerKwh[0],
      buyerPriceMicroEurPerKwh: terms.gridBuyMicroEurPerKwh,
      networkFeeMicroEurPerKwh: 0,
    },
  ],
});

export function start(text: string, signal: AbortSignal): Promise<Testnet> {
  const options: TestnetOptions = {
    preset: text,
    community: text,
    config: text,
    seed: text,
    miners: 1,
    prosumers: undefined,
    agents: false,
    nodesPerProcess: 1,
    policy: text,
    protectMembers: true,
    prices: text,
    zone: text,
    priceColumn: text,
    priceUnit: 'ct/kWh',
    priceTimeZone: text,
    priceTimeFormat: text,
    priceDateOrder: 'dmy',
    priceDecimalMark: 'comma',
    priceSheet: text,
    date: text,
    startHour: 6,
    warmUpDays: 0,
    steps: 4,
    dir: text,
    portBase: 30_000,
    sizeCheck: false,
    speed: 2,
    realTime: false,
    from: text,
    signal,
  };
  options.seed = 7;
  return startTestnet(options);
}

export const listFaults = (net: ScenarioNet): Promise<void>[] => [
  net.partition([['n01']], { oneWay: true }),
  net.slow('n01', { delayMs: 300, jitterMs: 10, kbitPerSecond: 56 }),
  net.heal(),
  net.kill('n01'),
  net.stop('n01'),
  net.corrupt('n01', { bytes: 2 }),
  net.start('n01'),
  net.pause('n01'),
  net.resume('n01'),
  net.skew('n01', -1000),
];

export async function listFailures(): Promise<string[]> {
  await using net = await startTestnet();
  const node: TestnetNode = net.node(net.nodes[0].name);
  createClient({ url: node.url, token: node.token });
  await node.call('prosumer_get', { id: node.member ?? node.name });
  await net.advance({ seconds: 5 });
  await (net.save(`${net.dir}-copy`) satisfies Promise<void>);

  const { status, checks } = await net.check();
  await (net.close() satisfies Promise<void>);
  return status === 'passed' ? [] : checks.map(({ name, detail }: TestnetCheck) => name + detail);
}

export const scenario: Scenario = { name: 'idle', run: (net) => net.advance({ blocks: 2 }) };
export const play = (net: Testnet): Promise<void> => scenario.run(net);

export const settle = (net: Testnet): Promise<void> => net.advance({ steps: 1 });
export const label = (options: TestnetOptions): string => options.community ?? 'demo';
export const study = ({ community }: TestnetOptions) => simulate({ community });
export const fakeNet: Partial<Testnet> = { advance: async () => {} };
export const fakeNode = ({ call }: Client): TestnetNode => ({ ...NODE, call });

const NODE = { name: 'n01', url: 'http://127.0.0.1:8645', member: null, token: undefined };
