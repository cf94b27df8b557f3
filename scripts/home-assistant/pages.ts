/** Opens Home Assistant's own pages in a browser, and takes the guide's picture. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { findBrowser, launchBrowser } from '../../testnet/testing/browser.ts';
import { type Assistant, ORIGIN, OWNER } from './assistant.ts';

const PATIENCE_MS = 180_000;

/** Writes `device.png` and `energy.png` into the folder. */
export async function photographPages(assistant: Assistant, folder: string): Promise<void> {
  const devices = await assistant.command<{ id: string; name: string }[]>('config/device_registry/list');
  const device = devices.find(({ name }) => name === 'Wattmesh p-0003');
  assert(device, 'the device is named after the meter');

  const path = findBrowser();
  assert(path, 'install chromium, or set WATTMESH_BROWSER');
  await using browser = await launchBrowser(path);

  const page = await browser.newPage({ viewport: { width: 1100, height: 760 } });
  page.setDefaultTimeout(PATIENCE_MS);

  await page.goto(`${ORIGIN}/config/devices/device/${device.id}`);
  await page.locator('input[name=username]').fill(OWNER.username);
  await page.locator('input[name=password]').fill(OWNER.password);
  await page.keyboard.press('Enter');

  await page.getByText('Grid set-point').first().waitFor();
  await page.getByText('4,210.').first().waitFor();
  await page.screenshot({ path: join(folder, 'device.png'), animations: 'disabled' });

  await page.goto(`${ORIGIN}/energy`);
  await page.getByText('Energy distribution').filter({ visible: true }).first().waitFor();
  await page.screenshot({ path: join(folder, 'energy.png'), animations: 'disabled' });
}
