import { importSource } from './import-source.mjs';

const { main } = await importSource('negotiation', ['scripts/negotiation.ts']);
main();
