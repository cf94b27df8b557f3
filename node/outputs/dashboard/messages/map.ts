/** Text of the map page. */

export const map = {
  title: 'Neighbourhood map',
  picture: 'Members and energy flows between neighbourhoods',
  caption: 'Boundaries and locations are approximate. Yellow dots are members with solar panels.',
  noFlows: 'No negotiated or auction trades in this step. Netted energy is on the Live page.',
  flows: 'Energy between neighbourhoods in this step',
  members: 'Members',
  neighbourhood: 'Neighbourhood',
  zone: (zone: number) => `Neighbourhood ${zone}`,
  pv: 'Solar panels',
  battery: 'Battery',
  balance: 'Balance',
  status: 'Status',
  statuses: { active: 'active', suspended: 'suspended', expelled: 'expelled', left: 'left' },
} as const;
