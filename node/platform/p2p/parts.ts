/** The parts of a network that its dialler, controls and diagnosis all use. */
import type { Choices } from './peers/choices.ts';
import type { LinkParts, Links } from './peers/links.ts';

export interface PeerParts extends Pick<LinkParts, 'settings' | 'node' | 'gate' | 'admission' | 'book'> {
  links: Links;
  choices: Choices;
}
