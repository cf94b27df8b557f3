/** `--controller FILE`, shared by the simulate and testnet commands. */

export const CONTROLLER_OPTIONS = {
  controller: {
    type: 'string',
    requiresArg: true,
    describe: "Custom controller file for the homes' orders and batteries (see docs/guides/controllers.md)",
  },
  'controller-member': {
    type: 'string',
    array: true,
    nargs: 1,
    implies: 'controller',
    describe: 'Apply the controller to this home only: a name or an ID; repeatable (default: all homes)',
  },
} as const;

export interface ControllerArguments {
  controller?: string | undefined;
  controllerMember?: readonly string[] | undefined;
}
