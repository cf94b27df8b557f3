/** Typical uses of what 0.5.0 added. This file compiles against that release; never edit it to make a test pass. */
import {
  type Controller,
  type ControllerCharge,
  type ControllerOrder,
  type ControllerStep,
  type ControllerView,
  simulate,
} from 'wattmesh';
import {
  type Scenario,
  type ScenarioNet,
  startTestnet,
  type Testnet,
  type TestnetOptions,
} from 'wattmesh/testnet';

const findSurplusWh = ({ pvWh, loadWh }: ControllerStep): number => pvWh - loadWh;

export const controller: Controller = {
  name: 'surplus',
  battery: (view: ControllerView, proposed: ControllerCharge) =>
    view.battery?.storedWh === 0 ? { chargeWh: findSurplusWh(view.ahead[0]) } : proposed,
  order: (view, proposed, rng): ControllerOrder | null =>
    rng.next() < 0.5
      ? proposed
      : { side: 'ask', energyWh: view.connectionWh, limitMicroEurPerKwh: view.sellMicroEurPerKwh },
};

export const study = (file: string) =>
  simulate({
    controller: file,
    controllerMember: ['Roof'],
    policy: file,
    strategy: file,
    prices: file,
    baseline: 'full',
  });

const options: TestnetOptions = {
  community: { name: 'Lane', members: [{ name: 'Roof' }] },
  nodeSettings: { n03: { chain: { keepBlocks: 64 } } },
  singleProcess: true,
};

export async function bill(): Promise<string | undefined> {
  const net = await startTestnet(options);
  const blocks = await net.node('n01').subscribe('newBlock', ({ data }) => data.height satisfies number);

  const { step } = await net.setMeter('Roof', { importWh: 0, exportWh: 400 });
  (await net.setPrice({ microEurPerKwh: 90_000 })).step satisfies number;
  const { id } = await net.contract({
    seller: 'Roof',
    buyer: 'Flat',
    energyWh: 400,
    priceMicroEurPerKwh: 150_000,
    step,
  });

  const { height, settledStep } = await net.advance({ toStep: step });
  const { items } = await net.node('Roof').call('tx_getOutbox', { status: 'waiting' });
  console.log(height - settledStep, items[0].id === id);

  await blocks.unsubscribe();
  return (await net.check()).logs;
}

export const listFaults = (net: ScenarioNet): Promise<void>[] => [
  net.connect([['n01', 'n02']]),
  net.blackHole('n01'),
  net.throttle('n01', { kbitPerSecond: 56 }),
];

export const scenario: Scenario = {
  name: 'idle',
  async run(net) {
    // @ts-expect-error: the result is typed, and not `any`
    (await net.advance({ blocks: 1 })).heigth;
  },
};

export const fakeNet: Partial<Testnet> = { advance: async () => ({ height: 1, settledStep: -1 }) };
