/** Entry of the web app. */
import { QueryClientProvider } from '@tanstack/react-query';
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { App } from './app.tsx';
import { takeTokenFromUrl } from './rpc/client.ts';
import { queryClient } from './rpc/queries.ts';
import './styles/base.css';
import './styles/parts.css';
import './styles/network.css';
import './styles/phone-tables.css';

takeTokenFromUrl();
// Pasting the link into an open dashboard changes only the fragment.
addEventListener('hashchange', takeTokenFromUrl);

const root = document.getElementById('root');
if (root !== null) {
  createRoot(root).render(
    <StrictMode>
      <QueryClientProvider client={queryClient}>
        <App />
      </QueryClientProvider>
    </StrictMode>,
  );
}
