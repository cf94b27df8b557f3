/** The `--policy` option of `simulate run` and `testnet run`. */
export const POLICY_OPTION = {
  type: 'string',
  requiresArg: true,
  describe:
    'Regulator policy: a built-in name such as none or maximise-p2p, or your own ./file.mjs (see docs/guides/policies.md)',
} as const;
