/** A whole hash, id or command, with a button that copies it. */
import { useRef, useState } from 'react';
import { messages } from '../messages.ts';
import './copyable.css';

const text = messages.ledger.copy;

/** Returns whether it succeeded. If not, the text stays selected, to be copied by hand. */
async function copyContent(element: HTMLElement): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(element.textContent);
    return true;
  } catch {
    // Over plain HTTP, browsers have no `navigator.clipboard`, except on localhost.
    getSelection()?.selectAllChildren(element);
    return document.execCommand('copy');
  }
}

export function Copyable({ name, value }: { name: string; value: string }) {
  const code = useRef<HTMLElement>(null);
  const [last, setLast] = useState<{ value: string; isCopied: boolean }>();
  const copy = async () => setLast({ value, isCopied: await copyContent(code.current!) });

  return (
    <div className="copyable">
      <span className="quiet name">{name}</span>
      <code ref={code}>{value}</code>
      <button type="button" aria-label={text.label(name)} onClick={() => void copy()}>
        {text.button}
      </button>
      <span className="quiet" role="status">
        {last?.value === value && (last.isCopied ? text.done : text.byHand)}
      </span>
    </div>
  );
}
