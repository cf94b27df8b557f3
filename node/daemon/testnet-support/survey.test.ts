import { describe, expect, it } from 'vitest';
import type { LabNode as Answer } from '../rpc/schema/lab.ts';
import { createNodeWatch } from './survey.ts';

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
    let resume = (_): void => {};
    const look = createNodeWatch(({ name }) =>
      isPaused && name === 'n02'
        ? new Promise((resolve) => {
            resume = resolve;
          })
        : Promise.resolve({ node: node(name, 'up', 7) }),
    );
    const list = () => ['n01', 'n02'].map((name) => node(name, gone.has(name) ? 'down' : 'silent', null));
    const states = async () => (await look(list())).map(({ node }) => [node.state, node.height]);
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
    resume({ node: node('n02', 'silent', null) });
    isPaused = false;
    gone.clear();
    await expect.poll(states).toEqual([
      ['up', 7],
      ['up', 7],
    ]);
  });

  it('keeps what a paused node said of mining, and forgets it once the node is down', async () => {
    const look = createNodeWatch(async (asked) => ({ node: asked, mining: 'seat 1' }));
    const readMining = async (listed) => (await look([listed]))[0].mining;

    expect(await readMining(node('n01', 'silent', null))).toBe('seat 1');
    expect(await readMining({ ...node('n01', 'silent', null), paused: true })).toBe('seat 1');
    expect(await readMining(node('n01', 'down', null))).toBeUndefined();
  });
});
