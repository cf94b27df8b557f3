/** Theme selector: light, dark or the system preference. */
import { useEffect, useState } from 'react';
import { messages } from '../messages.ts';
import { readStored, store } from '../storage.ts';

const THEMES = ['system', 'light', 'dark'] as const;
type Theme = (typeof THEMES)[number];
const KEY = 'wattmesh-theme';

function stored(): Theme {
  const value = readStored('localStorage', KEY);
  return THEMES.find((theme) => theme === value) ?? 'system';
}

export function ThemeChoice() {
  const [theme, setTheme] = useState<Theme>(stored);
  useEffect(() => {
    if (theme === 'system') delete document.documentElement.dataset.theme;
    else document.documentElement.dataset.theme = theme;
    store('localStorage', KEY, theme);
  }, [theme]);
  return (
    <label className="theme">
      <span className="visually-hidden">{messages.app.theme}</span>
      <select value={theme} onChange={(event) => setTheme(event.target.value as Theme)}>
        {THEMES.map((name) => (
          <option key={name} value={name}>
            {messages.app.themes[name]}
          </option>
        ))}
      </select>
    </label>
  );
}
