import { EventEmitter } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { TEST_PARAMS } from '../../chain/market/testing/helpers.ts';
import { dataFolder } from '../../inputs/config/data-folder.ts';
import { MeteringConfig } from '../../inputs/config/metering-config.ts';
import { homeNotices, readSimulatedPeriods, trackSimulatedPeriods } from './simulated-home.ts';

let dataDir: string;
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'wattmesh-simulated-'));
});
afterEach(() => rmSync(dataDir, { recursive: true }));

function start() {
  const config = { household: null, lab: null, metering: MeteringConfig.parse({}) };
  const events = new EventEmitter();
  const on = (name: string) => (listener: Parameters<EventEmitter['on']>[1]) => {
    events.on(name, listener);
    return () => events.off(name, listener);
  };
  let receivedMs = 0;
  const log = { error: vi.fn() };
  const metering = { meterId: 'main', onHome: on('home'), onReading: on('reading') };
  const tracker = trackSimulatedPeriods({
    config,
    dataDir,
    genesis: { params: TEST_PARAMS },
    metering,
    nowMs: () => receivedMs,
    log,
  });
  return {
    log,
    isLabelled: () => homeNotices(config, tracker.periods()).length > 0,
    send(step: number, simulated?: true) {
      receivedMs = TEST_PARAMS.calendarStartMs + step * TEST_PARAMS.stepNominalMs;
      events.emit('home', { simulated });
      events.emit('reading', { meterId: 'main', receivedMs });
    },
  };
}

it('labels the simulated steps across a lost mark, a restart and the change to a real meter', () => {
  const first = start();
  first.send(1);
  expect(first.isLabelled()).toBe(false);
  first.send(2, true);
  first.send(4);
  first.send(4.5, true);
  const second = start();
  expect(second.isLabelled()).toBe(true);
  second.send(6);
  second.send(7);
  expect(second.isLabelled()).toBe(false);
  expect(readSimulatedPeriods(dataDir)).toEqual([{ fromStep: 2, untilStep: 6 }]);
});

it('reports a corrupt record and continues', () => {
  writeFileSync(dataFolder(dataDir).simulated, '[{');
  const node = start();
  node.send(3, true);
  expect(node.log.error).toHaveBeenCalledOnce();
  expect(readSimulatedPeriods(dataDir)).toEqual([{ fromStep: 3, untilStep: null }]);
});
