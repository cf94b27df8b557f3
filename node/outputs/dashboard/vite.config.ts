import { fileURLToPath } from 'node:url';
import react from '@vitejs/plugin-react';
import { defineConfig } from 'vite';

export default defineConfig({
  plugins: [react()],
  base: '/',
  publicDir: false,
  resolve: {
    alias: [
      {
        find: /^@chainsafe\/as-sha256$/,
        replacement: fileURLToPath(new URL('./pages/ledger/sha256.ts', import.meta.url)),
      },
    ],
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
