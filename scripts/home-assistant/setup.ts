/** What the guide's reader does in Home Assistant. */
import assert from 'node:assert/strict';
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  BLUEPRINT_INPUTS,
  REPORT_AUTOMATION,
  SET_POINT_AUTOMATION,
} from '../../node/daemon/roles/metering/testing/guide.ts';
import type { Assistant } from './assistant.ts';
import { MQTT_PASSWORD } from './devices.ts';

/** What the owner has set at the inverter: W, % and %. The minimum is below the reserve, so that it is raised. */
export const OWNER_VALUES = { grid: 50, minimum: 5, maximum: 90 };

export function writeConfiguration(folder: string): void {
  const blueprint = join(import.meta.dirname, '../../docs/examples/home-assistant-set-point.yaml');
  cpSync(blueprint, join(folder, 'blueprints/automation', SET_POINT_AUTOMATION.use_blueprint.path));
  cpSync(join(import.meta.dirname, 'configuration.yaml'), join(folder, 'configuration.yaml'));
  writeFileSync(join(folder, 'automations.yaml'), '[]\n');
}

export async function addMqtt(assistant: Assistant): Promise<void> {
  const flows = '/api/config/config_entries/flow';
  const { flow_id } = await assistant.request<{ flow_id: string }>(flows, { handler: 'mqtt' });

  const result = await assistant.request<{ type: string }>(`${flows}/${flow_id}`, {
    broker: '127.0.0.1',
    username: 'homeassistant',
    password: MQTT_PASSWORD,
    other_settings: { set_client_cert: false, set_ca_cert: 'off' },
  });
  assert.equal(result.type, 'create_entry', JSON.stringify(result));
}

export async function addAutomations(assistant: Assistant): Promise<void> {
  for (const [register, value] of Object.entries(OWNER_VALUES)) {
    await assistant.act('number.set_value', BLUEPRINT_INPUTS[`${register}_entity`], { value });
  }

  await assistant.command('input_text/create', { name: 'Wattmesh memory' });
  await assistant.command('input_boolean/create', { name: 'Wattmesh pause' });
  await assistant.request('/api/config/automation/config/report', REPORT_AUTOMATION);
  await assistant.request('/api/config/automation/config/set_point', SET_POINT_AUTOMATION);
}
