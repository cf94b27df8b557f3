// A policy that should change nothing: it promises 0.3 cents per shared kWh, and has no money to pay them.
const announce = ({ upcoming }) => ({
  incentives: upcoming.map(({ step }) => ({ step, sharedRewardPerKwh: 0.003 })),
});

export default { name: 'placebo', measure: 'traded-energy', onStart: announce, decide: announce };
