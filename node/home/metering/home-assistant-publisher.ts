/** Publishes a member's figures and battery set-point for Home Assistant. */
import { MINUTE_MS } from '../../platform/util/time.ts';
import type { Broker } from './broker.ts';
import {
  batteryDiscoveryMessages,
  discoveryMessages,
  figuresMessage,
  type MemberFigures,
  priceMessages,
  type RetainedMessage,
  SET_POINT_EXPIRY_S,
  setPointTopic,
} from './home-assistant.ts';
import type { BatteryBounds } from './home-link.ts';

/** The price forecast is large, so an unchanged one is repeated only after this many blocks. */
const PRICE_REPEAT_BLOCKS = 60;
const REPEAT_MS = (SET_POINT_EXPIRY_S * 1000) / 3;
/** Without a block or a new command for this long, the plan is stale and the sensors are left to expire. */
const STALE_MS = 10 * MINUTE_MS;

interface PublisherOptions {
  readonly member: string;
  readonly prefix: string;
  readonly version: string;
  /** The community's calendar, as in `untilMs`. */
  readonly nowMs: () => number;
  readonly publish: Broker['publish'];
}

export function startHomeAssistant(options: PublisherOptions) {
  const { member, nowMs, publish } = options;
  /** Undefined until the agent has run. */
  let command: BatteryBounds | null | undefined;
  let idleMs = 0;
  let prices = { text: '[]', blocks: 0 };

  const retain = (messages: readonly RetainedMessage[]): void => {
    for (const { topic, payload } of messages) publish(topic, payload, { retain: true });
  };
  const publishSetPoint = (): void => {
    if (command === undefined) return;
    const isExpired = command?.untilMs !== undefined && nowMs() >= command.untilMs;
    const { gridW = 0, floorWh = null, capWh = null } = (isExpired ? null : command) ?? {};
    const values = { grid_setpoint: gridW, battery_floor: floorWh, battery_cap: capWh };
    // A retained message would revive an expired set-point when Home Assistant restarts.
    publish(setPointTopic(member), JSON.stringify(values), { retain: false });
  };
  const publishPrices = ({ forecast, currency }: MemberFigures): void => {
    if (forecast === undefined) return;
    const text = JSON.stringify(forecast);
    if (text === prices.text && ++prices.blocks < PRICE_REPEAT_BLOCKS) return;
    prices = { text, blocks: 0 };
    retain(priceMessages(member, { ...options, currency }, forecast));
  };
  const timer = setInterval(() => {
    idleMs += REPEAT_MS;
    if (idleMs <= STALE_MS) publishSetPoint();
  }, REPEAT_MS);
  timer.unref();

  return {
    /** Call after each block. Discovery is repeated because an external broker may have lost it. */
    show(figures: MemberFigures): void {
      idleMs = 0;
      retain(discoveryMessages(member, { ...options, currency: figures.currency }));
      if (command !== undefined) retain(batteryDiscoveryMessages(member, options));
      retain([figuresMessage(member, figures)]);
      publishPrices(figures);
    },
    guideBattery(next: BatteryBounds | null): void {
      if (command === undefined) retain(batteryDiscoveryMessages(member, options));
      command = next;
      idleMs = 0;
      publishSetPoint();
    },
    stop: () => clearInterval(timer),
  };
}
