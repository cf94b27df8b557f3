/** What a node remembers of a block that it has orphaned. */
export const orphanText = {
  replaced: (height: string, miner: string, time: string, fork: string) =>
    `It stood at height ${height}, and was mined by ${miner}. This node replaced it at ${time}, with a better branch from block ${fork}.`,
};
