/** The kinds of device that a meter's `payload` setting can name. Each has its mapping in `metering/devices.ts`. */
export const PAYLOAD_MAPS = [
  'wattmesh',
  'tasmota',
  'shelly-gen1',
  'shelly-gen2',
  'dsmr',
  'zigbee2mqtt',
  'esphome',
  'ams',
  'custom',
] as const;
