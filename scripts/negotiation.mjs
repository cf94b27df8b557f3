import { main } from './negotiation.ts';

main();
