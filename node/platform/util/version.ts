import packageJson from '../../../package.json' with { type: 'json' };

/** The program's version. Set it in package.json; scripts/version.test.ts lists the files that must follow. */
export const VERSION: string = packageJson.version;

/** Names a node's software, such as `1.2.0+9f8e7d6c`. A node without a build id has only its version. */
export function formatBuild({ version, build }: { version: string; build?: string | undefined }): string {
  return build === undefined ? version : `${version}+${build}`;
}
