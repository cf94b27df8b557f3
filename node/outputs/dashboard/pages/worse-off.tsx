/** The homes that a finished run left worse off, and why. */
import { AccountLink, Panel, Table } from '../app/parts.tsx';
import { usePageQuery } from '../app/urls.ts';
import { messages } from '../messages.ts';
import { useEnding } from '../rpc/ended.ts';

const text = messages.outcome.losses;

export const WORSE_OFF_HREF = '/live?show=worse-off';

/** With `member`, only that home. It shows nothing without a loss. */
export function WorseOffHomes({ member }: { member?: string }) {
  const isLinked = usePageQuery().get('show') === 'worse-off';
  const losses = useEnding()?.run?.worseOff?.filter((loss) => member === undefined || loss.member === member);
  if (!losses?.length) return null;

  const title = member === undefined ? text.title : text.ownTitle;
  return (
    <Panel title={title} wide>
      <p className="quiet" data-arrival={isLinked || undefined}>
        {text.hint}
      </p>
      <Table
        caption={title}
        rows={losses}
        keyOf={(loss) => loss.member}
        columns={[
          { title: messages.market.member, cell: (loss) => <AccountLink account={loss.member} /> },
          { title: text.sharing, unit: '€', value: (loss) => loss.sharingNanoEur },
          { title: text.levies, unit: '€', value: (loss) => String(-BigInt(loss.leviesNanoEur)) },
          { title: text.rewards, unit: '€', value: (loss) => loss.rewardsNanoEur },
          { title: text.refunds, unit: '€', value: (loss) => loss.refundsNanoEur },
          { title: text.saving, unit: '€', value: (loss) => loss.savingNanoEur },
        ]}
      />
    </Panel>
  );
}
