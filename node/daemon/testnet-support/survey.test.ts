import { describe, expect, it } from 'vitest';
import { createNodeWatch } from './survey.ts';

type Answer = Awaited<ReturnType<ReturnType<typeof createNodeWatch>>>[number];

const node = (name: string, state: Answer['state'], height: number | null): Answer => ({
  name,
  state,
  height,
  paused: false,
  pid: 1,
  url: null,
  member: null,
  roles: [],
  peerId: null,
  hash: null,
  finalHeight: null,
  reorgs: null,
  maxReorgDepth: null,
  staleBlocks: null,
  hashesPerSecond: null,
  peers: [],
});

describe("the survey of a testnet's nodes", () => {
  it('shows an exited process while another node is unresponsive', async () => {
    const gone = new Set<string>();
    let isPaused = false;
    let resume = (_: Answer): void => {};
    const look = createNodeWatch(
      (name) =>
        isPaused && name === 'n02'
          ? new Promise((resolve) => {
              resume = resolve;
            })
          : Promise.resolve(node(name, 'up', 7)),
      (name) => (gone.has(name) ? node(name, 'down', null) : null),
    );
    const states = async () => (await look(['n01', 'n02'])).map(({ state, height }) => [state, height]);
    expect(await states()).toEqual([
      ['up', 7],
      ['up', 7],
    ]);
    isPaused = true;
    gone.add('n01');
    // Waiting for n02 would hang forever.
    expect(await states()).toEqual([
      ['down', null],
      ['up', 7],
    ]);
    resume(node('n02', 'silent', null));
    isPaused = false;
    gone.clear();
    await expect.poll(states).toEqual([
      ['up', 7],
      ['up', 7],
    ]);
  });
});
