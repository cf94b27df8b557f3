import { fileURLToPath } from 'node:url';
import react from '@vitejs/plugin-react';
import { defineConfig, type Plugin } from 'vite';
import { writePaletteCss } from '../charts/palette.ts';

/** The node behind `npm run dashboard`. */
const target = process.env.WATTMESH_RPC || 'http://127.0.0.1:8645';

/** Puts the shared colours at the head of the style sheet that every page loads. */
const palette: Plugin = {
  name: 'palette',
  enforce: 'pre',
  transform: (css, id) => (id.endsWith('/styles/base.css') ? `${writePaletteCss()}\n${css}` : null),
};

export default defineConfig({
  plugins: [react(), palette],
  base: '/',
  publicDir: false,
  resolve: {
    alias: [
      {
        find: /^@chainsafe\/as-sha256$/,
        replacement: fileURLToPath(new URL('./pages/ledger/sha256.ts', import.meta.url)),
      },
      { find: /^\.(.*\/util)?\/hex\.ts$/, replacement: fileURLToPath(new URL('./hex.ts', import.meta.url)) },
    ],
  },
  server: {
    // The node's WebSocket is at the root.
    ws: { path: '/hot-reload' },
    // Host and Origin pass unchanged, so the node still refuses requests from other sites.
    proxy: {
      '^/$': {
        target,
        ws: true,
        bypass: ({ method, headers }) => (method === 'GET' && !headers.upgrade ? '/index.html' : undefined),
      },
      '/home.json': { target },
      '/link/key': { target },
    },
  },
  build: {
    write: false,
    rollupOptions: {
      input: ['index.html', 'home.html'].map((name) => fileURLToPath(new URL(name, import.meta.url))),
    },
    target: 'es2022',
    assetsDir: 'assets',
    // The pages' CSP allows no inline scripts or data: URLs.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    reportCompressedSize: false,
  },
});
