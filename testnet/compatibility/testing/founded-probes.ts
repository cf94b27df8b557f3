/** Uses the fixture of a founded community as its operator would; see `probes.ts`. */
import { createHash } from 'node:crypto';
import { cpSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { clientOf } from '../../../node/daemon/rpc/client-pool.ts';
import { readToken } from '../../../node/inputs/config/running-file.ts';
import { BOOKKEEPER, CLOSED_MONTH, NEWCOMER } from './fixture.ts';
import { type Answers, memberValues } from './probes.ts';
import type { Program } from './program.ts';

/** Replaces the recorded broker, whose port may now belong to another program. */
export const OWN_BROKER = ['metering.broker=embedded'];
const TARGET = `--data-dir ${BOOKKEEPER.dir}`;
const CLOSED = `${BOOKKEEPER.dir}/billing/${CLOSED_MONTH}`;
export const PROOF_FILES = ['proof-balance.json', 'proof-settlement.json', 'proof-action.json'];

function digests(program: Program, folder: string): Record<string, string> {
  const digest = (name: string) =>
    createHash('sha256')
      .update(program.read(`${folder}/${name}`))
      .digest('hex');
  return Object.fromEntries(readdirSync(join(program.folder, folder)).map((name) => [name, digest(name)]));
}

/** The closed month stays as it is, closes again to the same bills, and opens the next month. */
async function billing(program: Program): Promise<Answers> {
  const close = `billing close --month ${CLOSED_MONTH} ${TARGET}`;
  const { alreadyClosed, bills } = (await program.json(close)) as Record<string, unknown>;
  const again = (await program.json(`${close} --out again`)) as { bills: unknown };
  const next = (await program.json(`billing preview --month 2027-11 ${TARGET}`)) as {
    bills: Record<string, unknown>[];
  };
  return {
    values: {
      closed: { alreadyClosed, bills, files: digests(program, CLOSED) },
      closedAgain: again.bills,
      nextMonth: next.bills.map(({ member, openingNanoEur, closingNanoEur }) => ({
        member,
        openingNanoEur,
        closingNanoEur,
      })),
    },
  };
}

function bookkeeper(program: Program): Promise<Answers> {
  return program.withNode(BOOKKEEPER.dir, OWN_BROKER, async (node) => {
    const billed = await billing(program);
    await program.run(`export csv ${TARGET} --out export`);
    await program.run(`prosumer statement ${TARGET} --format csv --out export/statement.csv`);
    await program.run(`regulator review payments.tx ${TARGET}`);

    // `chain_verify` executes the whole chain, which takes long on a busy machine.
    const token = readToken(join(program.folder, BOOKKEEPER.dir));
    const { call } = clientOf({ url: node.url, token, timeoutMs: 600_000 });
    const { statement, ...member } = await memberValues({ ...node, call }, BOOKKEEPER.member);
    const members = (await node.call('prosumer_list')).items;
    const values = {
      ...billed.values,
      ...member,
      balances: Object.fromEntries(members.map(({ id, balanceNanoEur }) => [id, balanceNanoEur])),
      authorities: await node.call('regulator_getAuthorities', {}),
    };
    return { values };
  });
}

/** The founding file and the requests still give the community's genesis. */
async function founding(program: Program): Promise<Answers> {
  const path = (name: string) => join(program.folder, name);
  for (const name of ['keys.json', 'founding-request.json'])
    cpSync(path(`home1/${name}`), path(`founder/${name}`));
  await program.run('genesis accept founding.json --data-dir founder');
  await program.run('genesis build requests --community community.json --out built/founding.json');
  return {
    values: { genesis: digests(program, 'founder')['genesis.json'] },
  };
}

/**
 * Restores the backup, and starts the newcomer, whose folder has no chain but still holds the terms that it saw
 * before its admission.
 */
async function backup(program: Program): Promise<Answers> {
  await program.run('data restore backup.json --data-dir restored');
  const { 'genesis.json': genesis } = digests(program, 'restored');
  return {
    values: {
      genesis,
      keys: JSON.parse(program.read('restored/keys.json')),
      newcomer: await program.withNode(NEWCOMER.dir, OWN_BROKER, async ({ call, peerId }) => ({
        peerId,
        genesisHash: (await call('chain_getInfo')).genesisHash,
        readings: await call('meters_readings', { limit: 3 }),
      })),
    },
  };
}

async function proofs(program: Program): Promise<Answers> {
  const values: Record<string, unknown> = {};
  for (const file of PROOF_FILES) {
    values[file] = await program.json(`proof verify ${file} --genesis ${BOOKKEEPER.dir}/genesis.json`);
  }
  return { values };
}

export const FOUNDED_PROBES = { bookkeeper, founding, backup, proofs };
