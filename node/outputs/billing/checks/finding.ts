/** A contradiction between the community file, the books and a new issue. */
export interface Finding {
  /** `stop`: nothing is issued. `doubt`: a warning that a user at a terminal must confirm. */
  readonly level: 'stop' | 'doubt' | 'warning';
  readonly message: string;
  readonly remedy: string;
}

export const findingText = ({ message, remedy }: Finding): string => `${message}: ${remedy}`;
