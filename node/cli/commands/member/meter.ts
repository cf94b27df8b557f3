/** `wattmesh member open-meter|replace-meter`. */
import type { Argv } from 'yargs';
import { withKwh } from '../../../outputs/reports/format.ts';
import { printPending } from '../../advance-hint.ts';
import { connectToNode } from '../../connect.ts';
import { switchOption, withSigningOptions } from '../../options.ts';
import { kwhOption } from '../../quantity-options.ts';

const CHECK = 'It applies within two steps. Check the result: wattmesh member status';

export const registersText = ({ importWh, exportWh }: { importWh: number; exportWh: number }): string =>
  `import ${withKwh(importWh)}, export ${withKwh(exportWh)}`;

export function withRegisterOptions<T>(y: Argv<T>) {
  return y
    .option('import-kwh', kwhOption('import-kwh', 'Import register (1.8.0)'))
    .option('export-kwh', kwhOption('export-kwh', 'Export register (2.8.0); 0 if there is none'));
}

export function openMeterCommand(y: Argv): Argv {
  return y.command(
    'open-meter',
    'Record what the meter showed at the start of the membership',
    (options) =>
      withRegisterOptions(withSigningOptions(options)).example(
        '$0 member open-meter --import-kwh 1843.021 --export-kwh 0',
        'Needed only if the meter was connected late',
      ),
    async ({ importKwh: importWh, exportKwh: exportWh, ...args }) => {
      const { client } = await connectToNode(args);
      const sent = await client.call('member_recordMeter', {
        opening: { importWh, exportWh },
        requestId: args.requestId,
      });
      await printPending(
        { client, json: args.json, steps: 2 },
        sent,
        [`opening registers of ${sent.member}: submitted`],
        [CHECK],
      );
    },
  );
}

export function replaceMeterCommand(y: Argv): Argv {
  return y.command(
    'replace-meter',
    'Record a meter replacement, after the old meter is removed',
    (options) =>
      withSigningOptions(options)
        .option(
          'closing-import-kwh',
          kwhOption('closing-import-kwh', 'Last import register of the old meter'),
        )
        .option(
          'closing-export-kwh',
          kwhOption('closing-export-kwh', 'Last export register of the old meter'),
        )
        .option(
          'opening-import-kwh',
          kwhOption('opening-import-kwh', 'First import register of the new meter'),
        )
        .option(
          'opening-export-kwh',
          kwhOption('opening-export-kwh', 'First export register of the new meter'),
        )
        .option('meter-id', {
          type: 'string',
          describe: 'New meter id for node.json; needed if the meter signs or numbers its messages',
        })
        .option('meter-key', {
          type: 'string',
          describe: 'Public key of a new meter that signs (64 hex digits)',
        })
        .option('correct', switchOption('Correct the figures of the last replacement'))
        .example(
          '$0 member replace-meter --closing-import-kwh 4210.5 --closing-export-kwh 980 --opening-import-kwh 0 --opening-export-kwh 0',
          "Take the figures from the installer's report",
        ),
    async (args) => {
      const { prepareMeterSettings } = await import('./meter-settings.ts');
      const { client, dataDir } = await connectToNode(args);
      const saveSettings = prepareMeterSettings(dataDir, args);
      const sent = await client.call('member_recordMeter', {
        closing: { importWh: args.closingImportKwh, exportWh: args.closingExportKwh },
        opening: { importWh: args.openingImportKwh, exportWh: args.openingExportKwh },
        correct: args.correct,
        requestId: args.requestId,
      });
      saveSettings?.();
      await printPending(
        { client, json: args.json, steps: 2 },
        sent,
        [
          `meter replacement of ${sent.member}: submitted`,
          `Total of the membership up to the replacement: ${registersText(sent.base)}`,
        ],
        [
          saveSettings === null
            ? CHECK
            : `node.json now names meter ${args.meterId}. Restart the node once "wattmesh member status" shows the replacement.`,
        ],
      );
    },
  );
}
