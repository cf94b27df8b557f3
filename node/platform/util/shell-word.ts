/** A path on a Windows drive, without the characters that a shell interprets within double quotes. */
const WINDOWS_PATH = /^[a-z]:(\\[^\\"$`%!]+)+$/i;

/** Quotes text for a POSIX shell. A Windows path gets double quotes, which cmd and PowerShell read too. */
export function shellWord(text: string): string {
  if (/^[\w./-]+$/.test(text)) return text;
  return WINDOWS_PATH.test(text) ? `"${text}"` : `'${text.replaceAll("'", `'\\''`)}'`;
}
