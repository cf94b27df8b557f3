/** The library and the test kit as one CommonJS bundle, for loaders that cannot require an ES module, such as Jest's. */
export * from '../../node/library/index.ts';
export * from './index.ts';
