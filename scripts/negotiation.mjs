import { readArguments } from './arguments.mjs';
import { importSource } from './import-source.mjs';

const { values } = readArguments(import.meta.url, {
  options: { seeds: { type: 'string', default: '30' }, members: { type: 'string', default: '100' } },
});

const { measure } = await importSource('negotiation', ['scripts/negotiation.ts']);
for (const line of measure({ seeds: Number(values.seeds), members: Number(values.members) })) {
  console.log(line);
}
