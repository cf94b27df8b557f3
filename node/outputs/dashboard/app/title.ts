import { messages } from '../messages.ts';

/** Names the browser's tab. */
export function setTitle(title: string): void {
  document.title = `${title} · ${messages.app.name}`;
}
