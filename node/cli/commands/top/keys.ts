/** The keys that end `wattmesh top`. */
import { interrupt } from '../../interrupt.ts';

/** In raw mode, the terminal sends this instead of a signal. */
const CTRL_C = '\x03';

/** Interrupts the command on `q` or Ctrl-C. Returns the function that restores the terminal. */
export function listenForQuit(input: NodeJS.ReadStream): () => void {
  if (!input.isTTY) return () => {};

  const onKeys = (keys: Buffer): void => {
    if (keys.includes('q') || keys.includes(CTRL_C)) interrupt('a key');
  };
  input.setRawMode(true);
  input.on('data', onKeys);

  return () => {
    input.off('data', onKeys);
    input.setRawMode(false);
    input.pause();
  };
}
