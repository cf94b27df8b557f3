/** The `metering` section of `node.json`. */
import * as z from 'zod';
import { port, uint32, withoutUser } from './fields.ts';

const meterName = z.string().regex(/^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$/);

/** A meter that the node reads by MQTT. */
export const MeterConfig = z.strictObject({
  id: meterName.meta({ description: 'Id of the meter: its topic is energy/meters/ID, its user name is ID.' }),
  payload: z
    .enum(['wattmesh', 'tasmota', 'shelly-gen1', 'shelly-gen2', 'dsmr'])
    .default('wattmesh')
    .meta({ description: 'Form of its messages.' }),
  device: z
    .string()
    .min(1)
    .max(100)
    .regex(/^[^#+\0]+$/)
    .nullable()
    .default(null)
    .meta({ description: 'Name of the device in its topics, for DSMR the topic; null: the id, dsmr/json.' }),
  key: z
    .string()
    .regex(/^[0-9a-f]{64}$/)
    .nullable()
    .default(null)
    .meta({
      description: "Public ed25519 key of a meter that signs its readings; null: the node's own meter key.",
    }),
  maxPowerW: uint32
    .nullable()
    .default(null)
    .meta({ description: 'What the connection carries, W: more is refused; null: not checked.' }),
  importOffsetWh: z
    .int()
    .min(0)
    .default(0)
    .meta({ description: 'Added to the import register, Wh: what the meter before this one had counted.' }),
  exportOffsetWh: z.int().min(0).default(0).meta({ description: 'The same for the export register, Wh.' }),
});
export type MeterConfig = z.infer<typeof MeterConfig>;

/** How the node reads its member's meter by MQTT. */
export const MeteringConfig = z.strictObject({
  broker: z
    .union([z.literal('embedded'), z.string().regex(/^(?:mqtts?|wss?|tcp|tls|ssl):\/\/\S+$/)])
    .check(
      withoutUser(
        'name the user in metering.username, and in metering.passwordFile a file that holds the password',
      ),
    )
    .default('embedded')
    .meta({ description: 'embedded: a broker inside the node; or the URL of another, mqtt://HOST:PORT.' }),
  host: z.string().default('127.0.0.1').meta({ description: 'Address of the embedded broker.' }),
  port: port.default(1883).meta({ description: 'TCP port of the embedded broker; 0: any free one.' }),
  protocolVersion: z
    .union([z.literal(4), z.literal(5)])
    .default(5)
    .meta({ description: 'Spoken to another broker: 4 is MQTT 3.1.1.' }),
  username: z.string().nullable().default(null).meta({ description: 'User at another broker; null: none.' }),
  passwordFile: z
    .string()
    .nullable()
    .default(null)
    .meta({ description: 'File of the password at another broker, from the data folder; null: none.' }),
  meters: z
    .array(MeterConfig)
    .max(64)
    .refine((meters) => new Set(meters.map(({ id }) => id)).size === meters.length, {
      message: 'every meter has an id of its own',
    })
    .default([])
    .meta({ description: "Meters; the first is the member's. None: one named like the member, p-0003." }),
  keepDays: z.int().min(1).max(3650).default(31).meta({ description: 'Days that readings are kept.' }),
  homeAssistant: z
    .string()
    .regex(/^[A-Za-z0-9_-]+$/)
    .nullable()
    .default(null)
    .meta({ description: "Prefix of Home Assistant's discovery topics, such as homeassistant; null: off." }),
});
export type MeteringConfig = z.infer<typeof MeteringConfig>;
