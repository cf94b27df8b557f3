/** The parts of a network that its dialler, controls and diagnosis all use. */
import type { AddressBook } from './addresses/address-book.ts';
import type { Admission } from './membership/admission.ts';
import type { Node } from './node.ts';
import type { Choices } from './peers/choices.ts';
import type { Gate } from './peers/gate.ts';
import type { Links } from './peers/links.ts';
import type { Settings } from './settings.ts';

export interface PeerParts {
  settings: Settings;
  node: Node;
  gate: Gate;
  admission: Admission;
  links: Links;
  book: AddressBook;
  choices: Choices;
}
