import { readArguments } from './arguments.mjs';
import { importSource } from './import-source.mjs';

const { values } = readArguments(import.meta.url, {
  options: {
    markets: { type: 'string', default: '1000' },
    seed: { type: 'string', default: '1' },
    chunks: { type: 'string', default: '1' },
    out: { type: 'string', default: '' },
  },
});

const { main } = await importSource('random-markets', ['scripts/random-markets/main.ts'], { minify: false });
process.exitCode = main({
  markets: Number(values.markets),
  seed: Number(values.seed),
  chunks: Number(values.chunks),
  out: values.out,
  write: (text) => process.stdout.write(text),
  note: (text) => process.stderr.write(`${text}\n`),
});
