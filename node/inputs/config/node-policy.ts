/** Built-in policies that are a setting of the regulator's node. They apply while the chain's objective is `none`. */

export const NODE_POLICIES = ['rush-hours'] as const;
export type NodePolicy = (typeof NODE_POLICIES)[number];

/** Undefined for an objective of the chain. */
export const findNodePolicy = (name: string | undefined): NodePolicy | undefined =>
  NODE_POLICIES.find((known) => known === name);
