/** A node's home model with the private terms of its settings. */
import { resolve } from 'node:path';
import type { Locale } from '../../chain/protocol/locale.ts';
import type { HomeModel } from '../../home/household/model.ts';
import type { NodeConfig } from '../config/node-config.ts';
import { currencyProblemOf, tariffSchema } from '../tariffs/schema.ts';
import { readCheckedFile } from './file/read.ts';
import { readHomeModel } from './model-file.ts';

function readSupplierTariff(path: string, currency: string) {
  const schema = tariffSchema.superRefine((tariff, context) => {
    const problem = currencyProblemOf(tariff, currency);
    if (problem) context.addIssue({ code: 'custom', message: problem.message, path: problem.path });
  });
  return readCheckedFile(path, () => schema).file;
}

/** `locale` is the community's. Throws CONFIG_MISSING, CONFIG_INVALID. */
export function readOwnHome(
  dataDir: string,
  { feeds, household }: Pick<NodeConfig, 'feeds' | 'household'>,
  locale: Locale,
): HomeModel | undefined {
  let model = readHomeModel(dataDir, feeds);
  const { exportLimitW, highImportCostMicroEurPerKwh, tariffFile } = household ?? {};
  if (exportLimitW !== undefined) model = { ...model, exportLimitW };
  if (highImportCostMicroEurPerKwh !== undefined) model = { ...model, highImportCostMicroEurPerKwh };
  if (tariffFile === undefined) return model;
  const tariff = readSupplierTariff(resolve(dataDir, tariffFile), locale.currency);
  return { ...model, supplier: { tariff, ...locale }, scheme: tariff.incentive ?? model?.scheme };
}
