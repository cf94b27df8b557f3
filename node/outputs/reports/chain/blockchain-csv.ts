/** `blockchain_stats.csv`: the columns of the Prosumers project, then ours with their units. */
import { type CsvCell, csvText } from '../../../platform/files/csv-output.ts';
import type { BlockSeen, ChainData } from './collect.ts';
import { hourOf, type StepCalendar } from './csv.ts';

export const BLOCKCHAIN_COLUMNS = [
  'hour',
  'all_competitors',
  'all_powers',
  'winner_miner',
  'winner_power',
  'num_pending_transactions',
  'step',
  'step_start_utc',
  'settled_at_height',
  'block_hash',
  'block_time_utc',
  'leading_zeros_hex',
  'blocks_since_previous_step',
  'market_price_micro_eur_per_kwh',
  'traded_between_members_wh',
] as const;

export interface MinerPower {
  member: string;
  /** Null: unknown. */
  hashPower: number | null;
  /** Those that gave or took its seat, oldest first. Without any, it always had one. */
  decrees?: readonly { height: number; hasSeat: boolean }[];
}

/** A removed miner may still find a block until its removal is final. */
function competesFor({ member, decrees = [] }: MinerPower, block: BlockSeen): boolean {
  const last = decrees.findLast(({ height }) => height < block.height);
  return member === block.author || (last?.hasSeat ?? !decrees[0]?.hasSeat);
}

const BETWEEN_MEMBERS = ['P2P', 'AUCTION'];

/** The keys must be in the order of the columns. */
type Row = Record<(typeof BLOCKCHAIN_COLUMNS)[number], CsvCell>;

export const BLOCKCHAIN_HEADER = csvText(BLOCKCHAIN_COLUMNS, []);

/** One row per settled step: the block that settled it and the competing miners. */
export function blockchainCsv(
  data: ChainData,
  calendar: StepCalendar,
  miners: readonly MinerPower[],
): string {
  return BLOCKCHAIN_HEADER + blockchainParts(calendar, miners)(data);
}

/** Returns a function that formats consecutive ranges of steps, without the header. */
export function blockchainParts(
  calendar: StepCalendar,
  miners: readonly MinerPower[],
): (data: ChainData) => string {
  let previous = 0;
  return (data) => {
    const blocks = new Map(data.blocks.map((block) => [block.height, block]));
    const clearings = new Map(data.clearings.map((clearing) => [clearing.step, clearing]));
    const settledAt = new Map(data.settlements.map((line) => [line.step, line.height]));
    const rows = [...settledAt]
      .sort(([a], [b]) => a - b)
      .map(([step, height]): Row => {
        const block = blocks.get(height)!;
        const startMs = calendar.startMs + step * calendar.stepMs;
        const between = data.blocks.filter((entry) => entry.height > previous && entry.height <= height);
        previous = height;
        const rivals = miners.filter((miner) => competesFor(miner, block));
        return {
          hour: hourOf(startMs, calendar),
          all_competitors: JSON.stringify(rivals.map((miner) => miner.member)),
          all_powers: JSON.stringify(rivals.map((miner) => miner.hashPower)),
          winner_miner: block.author,
          winner_power: miners.find((miner) => miner.member === block.author)?.hashPower ?? null,
          num_pending_transactions: between.reduce((sum, entry) => sum + entry.transactions, 0),
          step,
          step_start_utc: new Date(startMs).toISOString(),
          settled_at_height: height,
          block_hash: block.hash,
          block_time_utc: new Date(block.timestampMs).toISOString(),
          leading_zeros_hex: block.leadingZeros,
          blocks_since_previous_step: between.length,
          market_price_micro_eur_per_kwh: clearings.get(step)?.wholesaleMicroEurPerKwh ?? null,
          traded_between_members_wh: data.trades
            .filter((trade) => trade.step === step && BETWEEN_MEMBERS.includes(trade.kind))
            .reduce((sum, trade) => sum + trade.energyWh, 0),
        };
      });
    const cells = rows.map((row) => BLOCKCHAIN_COLUMNS.map((column) => row[column]));
    return csvText(BLOCKCHAIN_COLUMNS, cells, { header: false });
  };
}

/** The declared hash powers of the nodes that mine, in units of `hashUnit` hashes per second. */
export function listPowers(
  infos: readonly { member: string | null; declaredHashesPerSecond: number | null }[],
  hashUnit: number,
): MinerPower[] {
  return infos.flatMap(({ member, declaredHashesPerSecond }) => {
    if (member === null || declaredHashesPerSecond === null) return [];
    return [{ member, hashPower: Math.round((1000 * declaredHashesPerSecond) / hashUnit) / 1000 }];
  });
}
