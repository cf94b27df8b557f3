/** The browser's storage, for values that are merely convenient to keep. Where site data is blocked, nothing is kept. */

/** `localStorage` lasts until it is cleared, and `sessionStorage` as long as its tab. */
type Area = 'localStorage' | 'sessionStorage';

/** A browser that blocks site data throws on the very mention of an area, and a full area throws on a write. */
function access<T>(area: Area, use: (storage: Storage) => T): T | null {
  try {
    return use(globalThis[area]);
  } catch (error) {
    if (!(error instanceof DOMException)) throw error;
    console.warn(`The browser refuses ${area}, so a reload forgets this page's settings.`, error);
    return null;
  }
}

export function readStored(area: Area, key: string): string | null {
  return access(area, (storage) => storage.getItem(key));
}

/** Null removes the value. */
export function store(area: Area, key: string, value: string | null): void {
  access(area, (storage) => (value === null ? storage.removeItem(key) : storage.setItem(key, value)));
}
