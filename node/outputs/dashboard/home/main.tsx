/** Entry of the page "My home". It reads `/home.json` and uses no JSON-RPC. */
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { watchHeldKeys } from '../app/held-keys.ts';
import { loadSecrets } from '../rpc/read-key.ts';
import { HomePage } from './home-page.tsx';
import '../styles/base.css';
import '../styles/home.css';

loadSecrets();
watchHeldKeys();

createRoot(document.getElementById('root')!).render(
  <StrictMode>
    <HomePage />
  </StrictMode>,
);
