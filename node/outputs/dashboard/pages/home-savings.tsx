/** The parts of a home's saving in a finished run. */
import type { Ending } from '../../../daemon/rpc/schema/ending.ts';
import { AccountLink, Panel, Table } from '../app/parts.tsx';
import { usePageQuery } from '../app/urls.ts';
import { messages } from '../messages.ts';
import { useEnding } from '../rpc/ended.ts';

const text = messages.outcome.losses;

export const WORSE_OFF_HREF = '/live?show=worse-off';

type HomeSavings = NonNullable<NonNullable<Ending['run']>['homeSavings']>;

function SavingsPanel({ title, homes }: { title: string; homes: HomeSavings }) {
  const isLinked = usePageQuery().get('show') === 'worse-off';
  return (
    <Panel title={title} wide>
      <p className="quiet" data-arrival={isLinked || undefined}>
        {text.hint}
      </p>
      <Table
        caption={title}
        rows={homes}
        keyOf={(home) => home.member}
        columns={[
          { title: messages.market.member, cell: (home) => <AccountLink account={home.member} /> },
          { title: text.sharing, unit: '€', value: (home) => home.sharingNanoEur },
          { title: text.levies, unit: '€', value: (home) => String(-BigInt(home.leviesNanoEur)) },
          { title: text.rewards, unit: '€', value: (home) => home.rewardsNanoEur },
          { title: text.refunds, unit: '€', value: (home) => home.refundsNanoEur },
          { title: text.saving, unit: '€', value: (home) => home.savingNanoEur },
        ]}
      />
    </Panel>
  );
}

export function WorseOffHomes() {
  const homes = useEnding()?.run?.worseOff ?? [];
  return homes.length > 0 && <SavingsPanel title={text.title} homes={homes} />;
}

export function OwnSaving({ member }: { member: string }) {
  const { worseOff, homeSavings } = useEnding()?.run ?? {};
  const findOwn = (homes: HomeSavings = []) => homes.find((home) => home.member === member);

  const loss = findOwn(worseOff);
  if (loss !== undefined) return <SavingsPanel title={text.ownTitle} homes={[loss]} />;

  const saving = findOwn(homeSavings);
  if (saving !== undefined) return <SavingsPanel title={messages.member.savingParts} homes={[saving]} />;

  if (worseOff === undefined || homeSavings !== undefined) return null;
  return (
    <Panel title={messages.member.savingParts} wide>
      <p className="quiet">{messages.member.savingNotRecorded}</p>
    </Panel>
  );
}
