/** Beside the Network page's heading: finding a node by name, and splitting the network in halves. */
import { type FormEvent, useId, useRef } from 'react';
import { ActionButton } from '../../app/action.tsx';
import { nodes as text } from '../../messages/nodes.ts';
import { runAction } from '../../rpc/actions.ts';
import { call } from '../../rpc/client.ts';
import type { Testnet } from '../../rpc/testnet.ts';
import { findNodes } from './find-nodes.ts';
import type { Selection } from './selection.ts';

export function Toolbar({ testnet, selection }: { testnet: Testnet; selection: Selection }) {
  const field = useRef<HTMLInputElement>(null);
  const listId = useId();

  const selectTyped = (event: FormEvent) => {
    event.preventDefault();
    const input = field.current!;
    const typed = input.value.split(/[\s,()]+/).filter((word) => word !== '');
    const unknown = typed.find((word) => findNodes(testnet.nodes, word).length === 0);

    input.setCustomValidity(unknown === undefined ? '' : text.unknown(unknown));
    if (!input.reportValidity() || typed.length === 0) return;

    selection.add([...new Set(typed.flatMap((word) => findNodes(testnet.nodes, word)))]);
    input.value = '';
  };

  return (
    <form className="toolbar" onSubmit={selectTyped}>
      <input
        ref={field}
        list={listId}
        aria-label={text.find}
        placeholder={text.find}
        autoComplete="off"
        spellCheck={false}
        onChange={(event) => event.target.setCustomValidity('')}
      />
      <datalist id={listId}>
        {testnet.nodes.map(({ name, member }) => (
          <option key={name} value={name} label={member ?? undefined} />
        ))}
      </datalist>
      <button type="submit">{text.select}</button>
      {testnet.verbs.includes('partition') && (
        <ActionButton
          actionId="halves"
          title={text.halvesHint}
          isAvailable={testnet.nodes.length > 1}
          onClick={() => void runAction('halves', text.halves, () => call('lab_act', { verb: 'partition' }))}
        >
          {text.halves}
        </ActionButton>
      )}
    </form>
  );
}
