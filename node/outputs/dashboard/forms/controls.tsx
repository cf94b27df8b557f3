/** A form's buttons, and the question before what cannot be undone. */
import { type ComponentProps, type MouseEvent, type ReactNode, useEffect, useId, useRef } from 'react';
import { messages } from '../messages.ts';

/** The second half of a double click must not press what the first half has brought up. */
const isSecondClick = (event: MouseEvent): boolean => event.detail > 1;

/** A button that a double click presses once. It stays focusable while it is unavailable. */
export function OnceButton(given: ComponentProps<'button'> & { isAvailable?: boolean }) {
  const { isAvailable = true, onClick, ...rest } = given;

  return (
    <button
      type="button"
      {...rest}
      aria-disabled={!isAvailable}
      onClick={(event) => (isAvailable && !isSecondClick(event) ? onClick?.(event) : event.preventDefault())}
    />
  );
}

interface ConfirmProps {
  title: string;
  /** Names the action on its button. */
  action: string;
  children: ReactNode;
  onClose(isConfirmed: boolean): void;
}

/** Opens when it is rendered. Cancel has the focus, so that a second Enter confirms nothing. */
export function Confirm({ title, action, children, onClose }: ConfirmProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  const cancel = useRef<HTMLButtonElement>(null);
  const titleId = useId();
  useEffect(() => {
    dialog.current?.showModal();
    cancel.current?.focus();
  }, []);

  return (
    <dialog
      ref={dialog}
      aria-labelledby={titleId}
      onClose={(event) => onClose(event.currentTarget.returnValue === action)}
    >
      <h2 id={titleId}>{title}</h2>
      {children}
      <p className="steps">
        <OnceButton ref={cancel} onClick={() => dialog.current?.close()}>
          {messages.app.cancel}
        </OnceButton>
        <OnceButton className="primary" onClick={() => dialog.current?.close(action)}>
          {action}
        </OnceButton>
      </p>
    </dialog>
  );
}
