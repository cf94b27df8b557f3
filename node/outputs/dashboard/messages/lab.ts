/** Text of the lab page. */

export const lab = {
  title: 'Fault injection lab',
  intro:
    'Inject faults into the processes of this testnet. Each button runs a CLI command and shows its output.',
  ended: 'This run has ended. To inject faults, start a testnet with',
  faults: 'Faults',
  verbs: {
    kill: 'Kill',
    start: 'Start',
    pause: 'Pause',
    resume: 'Resume',
    partition: 'Partition',
    heal: 'Heal',
    slow: 'Add 300 ms latency',
    skew: 'Skew clock +14 s',
    corrupt: 'Corrupt storage',
  },
  nextBlock: 'Next block',
  nextStep: 'Next step',
  advanced: (settledStep: number, height: number) =>
    `${settledStep < 0 ? 'No step is settled yet' : `Step ${settledStep} is settled`}, and the tip is block ${height}.`,
  working: (verb: string) => `${verb} …`,
} as const;
