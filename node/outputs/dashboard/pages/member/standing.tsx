/** A member's bonus and penalty factors, their causes, and the resulting amounts. */
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { Figure } from '../../app/parts.tsx';
import { count, factor, money } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';
import { useStatement } from './use-statement.ts';

const text = messages.member;
const FACTOR_ONE_BPS = 10_000;

/** Protocol 5 pays the bonus with each trade, later versions in a line of its own. */
function bonusesNanoEur(lines: Result<'prosumer_getStatement'>['lines']): bigint {
  return lines.reduce((sum, { kind, amountNanoEur, bonusNanoEur }) => {
    if (kind === 'delivery-bonus') return sum + BigInt(amountNanoEur);
    return /^(contract|auction)-/.test(kind) ? sum + BigInt(bonusNanoEur) : sum;
  }, 0n);
}

export function BonusNote({ member }: { member: Result<'prosumer_get'> }) {
  const statement = useStatement(member.id).data;
  const isFull = useRpc('node_info', {}).data?.roles.includes('light') === false;
  const fund = useRpc('regulator_getPolicy', {}, { enabled: isFull }).data?.fundNanoEur;
  const paid = [
    text.bonusLimit,
    ...(fund === undefined ? [] : [text.fundHolds(money(fund))]),
    ...(statement === undefined ? [] : [text.bonusPaid(money(String(bonusesNanoEur(statement.lines))))]),
  ];

  return member.bonusBps !== FACTOR_ONE_BPS && <p>{paid.join(' ')}</p>;
}

export function Standing({ member }: { member: Result<'prosumer_get'> }) {
  const hasBonus = member.bonusBps !== FACTOR_ONE_BPS;
  const hasPenalty = member.penaltyBps !== FACTOR_ONE_BPS;

  return (
    <>
      {(hasBonus || member.p2pSteps > 0) && (
        <Figure
          label={text.bonusFactor}
          value={hasBonus ? factor(member.bonusBps) : text.noFactor}
          hint={text.rewardedSteps(count(member.p2pSteps))}
        />
      )}
      {(hasPenalty || member.gridSteps > 0) && (
        <Figure
          label={text.penaltyFactor}
          value={hasPenalty ? factor(member.penaltyBps) : text.noFactor}
          hint={text.penalisedSteps(count(member.gridSteps))}
        />
      )}
    </>
  );
}
