/** How the user starts this program, for commands that are printed to be typed. */

/** Only a user who came through npm may lack the command. For any other, npx would ask the registry for that name. */
export function nameProgram(env: NodeJS.ProcessEnv = process.env): string {
  return env.npm_command === undefined ? 'wattmesh' : 'npx wattmesh';
}
