import { describe, expect, it } from 'vitest';
import { buildGenesis } from '../../node/inputs/community/genesis.ts';
import { createManifest } from '../../node/inputs/community/manifest.ts';
import type { ChainData } from '../../node/outputs/reports/chain/collect.ts';
import { startCheck } from './start.ts';

const manifest = createManifest({ preset: 'demo', seed: '42', timeMs: 1_000_000, portBase: 1 });
const genesis = buildGenesis(manifest);
const stepZeroMs = genesis.timeMs + genesis.params.firstStepDelayMs;

/** `readings` has a letter per step: exact, substituted, or `-` for a step that was not settled. */
function check(readings: string, startsMs: number[] = [genesis.timeMs], spacingMs = 1000) {
  const nodes = manifest.nodes.map((node, i) => ({ node, startsMs: i === 2 ? startsMs : [genesis.timeMs] }));
  const blocks = Array.from({ length: 100 }, (_, i) => {
    const timestampMs = genesis.timeMs + (i + 1) * spacingMs;
    return { timestampMs, marketClockMs: timestampMs };
  });
  const settlements = [...readings].flatMap((kind, step) =>
    kind === '-' ? [] : { step, substituted: kind === 's' },
  );
  return startCheck({ genesis, steps: readings.length }, nodes, {
    blocks,
    settlements,
    complete: true,
  } as ChainData);
}

describe('the start of a run', () => {
  it('passes although a node restarts, or a later step is estimated', () => {
    expect(check('ese', [genesis.timeMs, stepZeroMs + 5000])).toMatchObject({
      ok: true,
      detail: '12 nodes; restarted since: n03',
    });
  });

  it('fails if a node first started when step 0 began', () => {
    const { ok, nodes, detail } = check('eee', [stepZeroMs + 70_000]);
    expect({ ok, nodes }).toEqual({ ok: false, nodes: ['n03'] });
    expect(detail).toContain('genesis time at least 3 min further ahead');
    expect(check('eee', [stepZeroMs + 1]).ok).toBe(false);
  });

  it('fails if the first steps are missing or estimated', () => {
    expect(check('-se')).toMatchObject({
      ok: false,
      detail: expect.stringContaining('steps 0 to 1 have no exact'),
    });
    expect(check('see')).toMatchObject({ ok: false, detail: expect.stringContaining('step 0 has no exact') });
  });

  it('excuses a step for whose readings no block was mined in time', () => {
    expect(check('see', [genesis.timeMs], 300_000).ok).toBe(true);
  });
});
