/** Handlers of `lab_*`: surveys the testnet, and runs the CLI to inject faults and to advance the clock. */

import { spawn } from 'node:child_process';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { TestnetDescription } from '../../../inputs/community/testnet-file.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { locateProgram } from '../../../platform/util/program-url.ts';
import type { NodeAccess } from '../../access/node-access.ts';
import { LAB_VERBS, type LabVerb } from '../../rpc/schema/lab.ts';
import type { Params, Result, RpcHandlers } from '../../rpc/schema/methods.ts';
import { trimBranches } from '../../testnet-support/branches.ts';
import { readDescription } from '../../testnet-support/description.ts';
import { listSlots } from '../../testnet-support/slots.ts';
import { createSurvey } from '../../testnet-support/survey.ts';

/** Requests during a survey, and for this long after it, share its result. */
const FRESH_MS = 500;
const ACT_LIMIT_MS = 180_000;
/** Beyond its own limit, an advance has this long to start and to stop the clock. */
const ADVANCE_GRACE_MS = 15_000;
const MAX_OUTPUT = 8000;

/** The commands that take several nodes. */
const PLURAL_VERBS: readonly LabVerb[] = ['kill', 'start', 'pause', 'resume'];

function buildOptions({
  verb,
  delayMs = 300,
  jitterMs = 0,
  offsetMs = 0,
  seed,
}: Params<'lab_act'>): string[] {
  if (verb === 'slow') return ['--delay', String(delayMs), '--jitter', String(jitterMs)];
  if (verb === 'skew') return offsetMs >= 0 ? [`${offsetMs}ms`] : ['--behind', `${-offsetMs}ms`];
  return verb === 'corrupt' && seed !== undefined ? ['--seed', String(seed)] : [];
}

/** The arguments of each command to run. */
function buildCommands(given: Params<'lab_act'>, self: string): string[][] {
  const { verb, node, nodes, sets = nodes && [nodes], oneWay } = given;
  if (verb === 'heal') return [given.wait ? [verb, '--wait'] : [verb]];
  if (verb === 'partition') {
    if (sets === undefined) return [[verb, '--halves']];
    return [[verb, ...sets.map((side) => [...new Set(side)].join(',')), ...(oneWay ? ['--one-way'] : [])]];
  }

  // This node comes last, because nothing reads a command's output or starts the next one once it is gone.
  const names = [...new Set(nodes ?? [node!])].sort((a, b) => Number(a === self) - Number(b === self));
  if (PLURAL_VERBS.includes(verb)) return [[verb, ...names]];
  return names.map((name) => [verb, name, ...buildOptions(given)]);
}

/** By testnet folder, what is being run for a client. A page that was reloaded meanwhile has no other way to know. */
const running = new Map<string, Set<{ command: string }>>();

async function whileRunning<T>(folder: string, words: readonly string[], work: Promise<T>): Promise<T> {
  const entry = { command: `wattmesh testnet ${words.join(' ')}` };
  const entries = running.get(folder) ?? new Set();
  running.set(folder, entries.add(entry));
  return work.finally(() => entries.delete(entry));
}

/** Runs `wattmesh testnet ...` to completion, detached so that it survives killing this node. */
function runCommand(
  words: readonly string[],
  limitMs: number,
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
    [value ?? []].flat().map((each) => `--${name.replace(/[A-Z]/g, '-$&').toLowerCase()}=${each}`),
  );
  const words = ['advance', ...flags, '--json', '--json-errors', '--dir', folder];
  const { exitCode, output, stdout } = await whileRunning(
    folder,
    ['advance', ...flags],
    runCommand(words, 1000 * given.waitSeconds + ADVANCE_GRACE_MS),
  );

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

/** Runs the commands in order, up to the first that fails. */
async function act(folder: string, commands: readonly string[][]): Promise<Result<'lab_act'>> {
  const startedMs = performance.now();
  const ran: string[] = [];
  let output = '';
  let exitCode = 0;

  for (const words of commands) {
    const leftMs = Math.max(1, Math.round(startedMs + ACT_LIMIT_MS - performance.now()));
    const result = await whileRunning(folder, words, runCommand([...words, '--dir', folder], leftMs));
    ran.push(`wattmesh testnet ${words.join(' ')}`);
    output = (output + result.output).slice(-MAX_OUTPUT);
    exitCode = result.exitCode;
    if (exitCode !== 0) break;
  }

  const durationMs = Math.round(performance.now() - startedMs);
  return { ok: exitCode === 0, exitCode, command: ran.join(' && '), output, durationMs };
}

/** A testnet across machines takes no action. Pausing needs a process for each node, and signals that Windows lacks. */
function listVerbs(testnet: string | TestnetDescription): LabVerb[] {
  if (typeof testnet !== 'string') return [];

  const canPause = process.platform !== 'win32' && listSlots(testnet).length === 0;
  return LAB_VERBS.filter((verb) => canPause || (verb !== 'pause' && verb !== 'resume'));
}

interface Surveyor extends Pick<RpcHandlers, 'lab_getNodes'> {
  /** Makes the next request ask the nodes again, because an action has changed them. */
  expire(): void;
}

export function surveyHandlers(access: NodeAccess): Surveyor {
  const { dataDir, config } = access;
  const testnet = config.lab === null ? readDescription(dataDir, null) : resolve(dataDir, config.lab);
  const survey = createSurvey(testnet);
  let answer: Promise<Result<'lab_getNodes'>> | null = null;
  let freshUntilMs = 0;
  let isExpired = false;

  const askAll = async (): Promise<Result<'lab_getNodes'>> => {
    freshUntilMs = Number.POSITIVE_INFINITY;
    try {
      const network = await survey();
      const branches = trimBranches(network.branches, network.finalHeight);
      const verbs = listVerbs(testnet);
      const [current] = (typeof testnet === 'string' && running.get(testnet)) || [];
      const activity = current && { runningCommand: current.command };
      return { self: access.config.name, atMs: access.nowMs(), ...network, branches, verbs, ...activity };
    } finally {
      freshUntilMs = performance.now() + FRESH_MS;
    }
  };

  return {
    expire() {
      isExpired = true;
    },
    lab_getNodes() {
      if (answer !== null && !isExpired && performance.now() <= freshUntilMs) return answer;

      // Surveys must not overlap, so a new one follows any that is still running.
      isExpired = false;
      freshUntilMs = Number.POSITIVE_INFINITY;
      answer = answer === null ? askAll() : answer.then(askAll, askAll);
      return answer;
    },
  };
}

/** `onChange` runs before each answer. */
export function faultHandlers(
  folder: string,
  self: string,
  onChange: () => Promise<void>,
): Pick<RpcHandlers, 'lab_act' | 'lab_advance'> {
  return {
    lab_advance: (given) => advance(folder, given).finally(onChange),
    lab_act: (given) => act(folder, buildCommands(given, self)).finally(onChange),
  };
}
