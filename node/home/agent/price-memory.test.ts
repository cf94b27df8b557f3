import { describe, expect, it } from 'vitest';
import { createPriceMemory } from './price-memory.ts';

const PRICES = { buyMicroEurPerKwh: 110_000, sellMicroEurPerKwh: 90_000 };

describe('the expected price', () => {
  it('is the middle of the tariff before anything cleared', () => {
    expect(createPriceMemory().expected({ step: 3, hour: 3 }, PRICES)).toBe(100_000);
  });

  it('is near that of the last steps, and of the same hour of earlier days', () => {
    const memory = createPriceMemory();
    memory.learn({ step: 12, hour: 12, priceMicroEurPerKwh: 92_000 }, PRICES);
    expect(memory.expected({ step: 16, hour: 16 }, PRICES)).toBe(92_000);
    // Five steps later it has no effect on another hour, and full effect on its own.
    expect(memory.expected({ step: 17, hour: 17 }, PRICES)).toBe(100_000);
    expect(memory.expected({ step: 36, hour: 12 }, PRICES)).toBe(92_000);
    memory.learn({ step: 34, hour: 10, priceMicroEurPerKwh: 104_000 }, PRICES);
    expect(memory.expected({ step: 36, hour: 12 }, PRICES)).toBe(98_000);
  });

  it('moves by two fifths with a new price of the hour, and with the tariff', () => {
    const memory = createPriceMemory();
    memory.learn({ step: 12, hour: 12, priceMicroEurPerKwh: 90_000 }, PRICES);
    memory.learn({ step: 36, hour: 12, priceMicroEurPerKwh: 110_000 }, PRICES);
    expect(memory.expected({ step: 60, hour: 12 }, PRICES)).toBe(98_000);
    const dearer = { buyMicroEurPerKwh: 300_000, sellMicroEurPerKwh: 100_000 };
    expect(memory.expected({ step: 60, hour: 12 }, dearer)).toBe(180_000);
  });

  it('stays inside the tariff, and learns nothing from a tariff without a spread', () => {
    const memory = createPriceMemory();
    memory.learn(
      { step: 1, hour: 1, priceMicroEurPerKwh: 5 },
      { buyMicroEurPerKwh: 7, sellMicroEurPerKwh: 7 },
    );
    expect(memory.expected({ step: 2, hour: 2 }, PRICES)).toBe(100_000);
    memory.learn({ step: 2, hour: 2, priceMicroEurPerKwh: 500_000 }, PRICES);
    expect(memory.expected({ step: 3, hour: 3 }, PRICES)).toBe(110_000);
    memory.learn({ step: 3, hour: 3, priceMicroEurPerKwh: -1 }, PRICES);
    expect(memory.expected({ step: 4, hour: 4 }, PRICES)).toBe(90_000);
  });
});
