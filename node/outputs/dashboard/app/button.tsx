/** A button that can become unavailable while it has the keyboard's focus. */
import type { ComponentProps } from 'react';

export interface ButtonProps extends Omit<ComponentProps<'button'>, 'disabled' | 'type'> {
  isAvailable?: boolean;
}

/** It uses `aria-disabled`, because a disabled button loses the focus. */
export function Button({ isAvailable = true, onClick, ...rest }: ButtonProps) {
  return (
    <button
      {...rest}
      type="button"
      aria-disabled={!isAvailable}
      onClick={isAvailable ? onClick : undefined}
    />
  );
}
