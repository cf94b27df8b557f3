const MAX_LISTED = 6;

/** `n01, n02, n03`; a longer list ends with the number of names left out. */
export function listNames(names: readonly string[], most = MAX_LISTED): string {
  const listed = names.slice(0, most).join(', ');
  return names.length > most ? `${listed} and ${names.length - most} more` : listed;
}
