/**
 * A regulator that relieves the community's peak. In turin-100 that is the early morning, when cars charge and
 * batteries are empty. Unshared import costs 0.20 more per kWh from 17 to 9 h, so the homes store energy by day.
 * A levy on the peak hours alone would make a higher peak in the hour before it starts.
 */
const FROM_HOUR = 17;
const UNTIL_HOUR = 9;
const LEVY_PER_KWH = 0.2;

/** Steps that already have these rates cost no further transaction. */
function announce({ upcoming }) {
  const night = upcoming.filter(({ hour }) => hour >= FROM_HOUR || hour < UNTIL_HOUR);
  return { incentives: night.map(({ step }) => ({ step, importLevyPerKwh: LEVY_PER_KWH })) };
}

/** @type {import('wattmesh').RegulatorPolicy} */
export default { name: 'peak-levy', measure: 'peak-import', onStart: announce, decide: announce };
