/** What every test file starts with. */
import fc from 'fast-check';
import '../../node/util/polyfill.ts';

/**
 * Properties draw the same inputs on every run, so a change that passed here passes anywhere. `WATTMESH_TEST_SEED`
 * (a whole number) draws others; a failure prints the seed and path that repeat it.
 */
fc.configureGlobal({ seed: Number(process.env.WATTMESH_TEST_SEED ?? 20_251) });
