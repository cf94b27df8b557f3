/** An example of each action of `regulator_propose`. The compiler asks for one when a kind is added. */
import type { ParamsInput } from '../../node/daemon/rpc/schema/methods.ts';
import { SAMPLE_HASH, SAMPLE_ID } from '../../node/daemon/rpc/schema/samples.ts';

type Action = ParamsInput<'regulator_propose'>['action'];

const member = 'p-0003';

export const DECREES: { [Kind in Action['kind']]: Omit<Extract<Action, { kind: Kind }>, 'kind'> } = {
  admit: { registration: SAMPLE_ID, creditLimitNanoEur: '50000000000' },
  post: {
    entries: [
      { kind: 'payment', account: member, amountNanoEur: '25000000000', reference: 'invoice 2027-014' },
    ],
  },
  endMembership: { member, fromStep: 48 },
  updateMember: { member, connectionW: 10_000, pvWp: 6000 },
  suspend: { member, untilStep: 24, evidence: SAMPLE_HASH },
  upgrade: { version: 7, fromStep: 2880 },
  cancelUpgrade: {},
  tariff: { tariff: '{ buyPerKwh: 0.32, feedInPerKwh: 0.08 }' },
  calendar: { holidays: ['IT', '06-24'] },
  announce: { entries: [{ step: 12, importLevyMicroEurPerKwh: 20_000 }] },
  changeMiner: { remove: member, add: 'p-0011' },
  changeOracle: { add: SAMPLE_ID },
  changeRegulator: { add: SAMPLE_ID, threshold: 2 },
  lift: { member },
  expel: { member, evidence: SAMPLE_HASH },
  rotateKey: { member, key: SAMPLE_ID },
  policy: { change: { networkFeeBps: 200 } },
};
