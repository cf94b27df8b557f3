/** Handlers of `lab_*`: surveys the testnet, and runs the CLI to inject faults and to move time. */

import { spawn } from 'node:child_process';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { locateProgram } from '../../../platform/util/program-url.ts';
import type { NodeAccess } from '../../access/node-access.ts';
import type { Params, Result, RpcHandlers } from '../../rpc/schema/methods.ts';
import { trimBranches } from '../../testnet-support/branches.ts';
import { readDescription } from '../../testnet-support/description.ts';
import { createSurvey } from '../../testnet-support/survey.ts';

/** Requests during a survey, and for this long after it, share its result. */
const FRESH_MS = 500;
const ACT_LIMIT_MS = 180_000;
/** Beyond its own limit, an advance has this long to start and to stop the clock. */
const ADVANCE_GRACE_MS = 15_000;
const MAX_OUTPUT = 8000;

function buildArguments(given: Params<'lab_act'>): string[] {
  const { verb, node, sets, oneWay, delayMs, jitterMs, offsetMs, seed } = given;
  if (verb === 'heal') return given.wait ? [verb, '--wait'] : [verb];
  if (verb === 'partition') {
    if (sets === undefined) return [verb, '--halves'];
    return [verb, ...sets.map((side) => side.join(',')), ...(oneWay ? ['--one-way'] : [])];
  }

  const words = [verb, node!];
  if (verb === 'slow') words.push('--delay', String(delayMs ?? 300), '--jitter', String(jitterMs ?? 0));
  if (verb === 'skew' && (offsetMs ?? 0) >= 0) words.push(`${offsetMs ?? 0}ms`);
  if (verb === 'skew' && (offsetMs ?? 0) < 0) words.push('--behind', `${-offsetMs!}ms`);
  if (verb === 'corrupt' && seed !== undefined) words.push('--seed', String(seed));
  return words;
}

/** Runs `wattmesh testnet ...` to completion, detached so that it survives killing this node. */
function runCommand(
  words: readonly string[],
  limitMs = ACT_LIMIT_MS,
): Promise<{ exitCode: number; output: string; stdout: string }> {
  const program = fileURLToPath(locateProgram('cli'));
  return new Promise((done, reject) => {
    const child = spawn(process.execPath, [program, 'testnet', ...words], {
      stdio: ['ignore', 'pipe', 'pipe'],
      detached: true,
      timeout: limitMs,
    });

    let output = '';
    let stdout = '';
    const keep = (part: unknown) => {
      output = (output + String(part)).slice(-MAX_OUTPUT);
    };
    child.stdout.on('data', (part) => {
      keep(part);
      stdout += String(part);
    });
    child.stderr.on('data', keep);

    child.once('error', reject);
    child.once('close', (code) => done({ exitCode: code ?? 255, output, stdout }));
  });
}

/** Runs `testnet advance`, and returns its result or throws its error. */
async function advance(folder: string, given: Params<'lab_advance'>): Promise<Result<'lab_advance'>> {
  const flags = Object.entries(given).flatMap(([name, value]) =>
    value === undefined ? [] : `--${name.replace(/[A-Z]/g, '-$&').toLowerCase()}=${value}`,
  );
  const words = ['advance', ...flags, '--json', '--json-errors', '--dir', folder];
  const { exitCode, output, stdout } = await runCommand(words, 1000 * given.waitSeconds + ADVANCE_GRACE_MS);

  if (exitCode !== 0) {
    throw new WattmeshError({
      code: 'TESTNET_STALLED',
      message: `the advance ended with exit code ${exitCode}: ${output.trim().slice(-1000)}`,
      remedy: 'see how far it got: wattmesh testnet status',
    });
  }

  const answer = JSON.parse(stdout);
  if ('error' in answer) throw new WattmeshError(answer.error);
  return answer;
}

export function surveyHandlers(access: NodeAccess): Pick<RpcHandlers, 'lab_getNodes'> {
  const { dataDir, config } = access;
  const survey = createSurvey(
    config.lab === null ? readDescription(dataDir, null) : resolve(dataDir, config.lab),
  );
  let answer: Promise<Result<'lab_getNodes'>> | null = null;
  let freshUntilMs = 0;

  const askAll = async (): Promise<Result<'lab_getNodes'>> => {
    freshUntilMs = Number.POSITIVE_INFINITY;
    try {
      const network = await survey();
      const branches = trimBranches(network.branches, network.finalHeight);
      return { self: access.config.name, atMs: access.nowMs(), ...network, branches };
    } finally {
      freshUntilMs = performance.now() + FRESH_MS;
    }
  };

  return {
    lab_getNodes() {
      if (answer === null || performance.now() > freshUntilMs) answer = askAll();
      return answer;
    },
  };
}

export function faultHandlers(folder: string): Pick<RpcHandlers, 'lab_act' | 'lab_advance'> {
  return {
    lab_advance: (given) => advance(folder, given),
    async lab_act(given) {
      const words = buildArguments(given);
      const startedMs = performance.now();
      const { exitCode, output } = await runCommand([...words, '--dir', folder]);
      return {
        ok: exitCode === 0,
        exitCode,
        command: `wattmesh testnet ${words.join(' ')}`,
        output,
        durationMs: Math.round(performance.now() - startedMs),
      };
    },
  };
}
