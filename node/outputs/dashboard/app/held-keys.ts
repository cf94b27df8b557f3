/** What a key does while it is held down. */

/** Safari refuses more than 100 changes of the address in 30 s. */
const PAUSE_MS = 500;

let isRepeating = false;
let waiting: (() => void) | undefined;
let timer: ReturnType<typeof setTimeout> | undefined;

function flush(): void {
  const work = waiting;
  clearTimeout(timer);
  timer = undefined;
  waiting = undefined;
  work?.();
}

export const isKeyRepeating = (): boolean => isRepeating;

/** Runs `work` after a pause, or when the key is released. Later work replaces it. */
export function postpone(work: () => void): void {
  waiting = work;
  timer ??= setTimeout(flush, PAUSE_MS);
}

function endRepetition(): void {
  isRepeating = false;
  flush();
}

function onKeyDown(event: KeyboardEvent): void {
  if (!event.repeat) return endRepetition();
  isRepeating = true;

  // A held Enter presses once, wherever that press moves the focus.
  if (event.key !== 'Enter') return;
  event.preventDefault();
  event.stopPropagation();
}

/** Call once. */
export function watchHeldKeys(): void {
  addEventListener('keydown', onKeyDown, { capture: true });
  for (const type of ['keyup', 'pointerdown', 'blur'])
    addEventListener(type, endRepetition, { capture: true });
}
