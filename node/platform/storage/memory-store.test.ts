import { fromHex } from '../util/bytes.ts';
import { createMemoryStore } from './testing/memory-store.ts';
import { describeStoreContract } from './testing/store-contract.ts';

describeStoreContract('memory', async () => {
  const records = new Map<string, Uint8Array>();
  let store = createMemoryStore(records);
  async function reopen() {
    await store.close();
    store = createMemoryStore(records);
    return store;
  }
  return {
    store,
    reopen,
    async damage(key, change) {
      const hex = key.toHex();
      records.set(hex, change(records.get(hex) ?? fromHex('')!));
      return reopen();
    },
    dispose: () => store.close(),
  };
});
