import packageJson from '../../../package.json' with { type: 'json' };

/** The program's version. Set it in package.json; scripts/version.test.ts lists the files that must follow. */
export const VERSION: string = packageJson.version;
