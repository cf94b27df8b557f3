/** Keeps control characters in names, files and error messages from acting on a terminal. */

/** A colour, a control character other than a tab or line end, or an override of the text's direction. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: colours are control sequences
const CONTROL = /\x1b\[(\d+);(\d+)m|(?![\t\n]|\r\n)[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu;

const escapeCharacter = (character: string): string =>
  `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;

/** Writes each as its escape, so JSON keeps its value. Only colours that begin with `colorMark` stay, without it. */
export const escapeControls = (text: string, colorMark?: string): string =>
  text.replace(CONTROL, (match, mark, color) =>
    mark !== undefined && mark === colorMark ? `\x1b[${color}m` : escapeCharacter(match) + match.slice(1),
  );
