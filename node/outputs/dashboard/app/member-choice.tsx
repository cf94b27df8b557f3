/** Member selector. */
import { messages } from '../messages.ts';
import { useMembers } from '../rpc/members.ts';
import { useDraft } from './draft.ts';
import { useDisplayName } from './names.ts';

export function MemberChoice(given: {
  label: string;
  value: string;
  /** Label of the empty option; omit for no such option. */
  nobody?: string;
  /** Label shown next to this node's member. */
  own?: { readonly id: string; readonly words: string };
  onChange: (id: string) => void;
}) {
  const { label, nobody, own, onChange } = given;
  const members = useMembers();
  const displayName = useDisplayName();
  const [id, setId] = useDraft(given.value);
  return (
    <label>
      {label}{' '}
      <select
        value={id}
        onChange={({ target }) => {
          setId(target.value);
          onChange(target.value);
        }}
      >
        {id !== '' && members.data?.some((member) => member.id === id) === false && (
          <option value={id}>{messages.member.choose}</option>
        )}
        {nobody !== undefined && <option value="">{nobody}</option>}
        {(members.data ?? []).map((member) => (
          <option key={member.id} value={member.id}>
            {member.id === own?.id ? `${displayName(member.id)}, ${own.words}` : displayName(member.id)}
          </option>
        ))}
      </select>
    </label>
  );
}
