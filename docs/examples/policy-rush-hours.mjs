/**
 * The built-in policy rush-hours, as a file to copy and change. It levies unshared import from 06:00 to 09:00, and
 * export from 14:00 to 16:00. It promises no reward: the chain refunds the levies in equal shares at each day's end.
 * The measure always counts these five hours, so choose another one if you move the levies.
 */
function chooseRates(hour) {
  if (hour >= 6 && hour < 9) return { importLevyPerKwh: 0.07 };
  if (hour >= 14 && hour < 16) return { exportLevyPerKwh: 0.06 };
  return {};
}

function announce({ upcoming }) {
  return { incentives: upcoming.map(({ step, hour }) => ({ step, ...chooseRates(hour) })) };
}

/** @type {import('wattmesh').RegulatorPolicy} */
export default { name: 'my-rush-hours', measure: 'rush-hours', onStart: announce, decide: announce };
