/** English text of "My home". */
import type { HomeTask } from '../../../daemon/rpc/home/document.ts';

const tasks: Record<HomeTask, string> = {
  offline:
    'Your Wattmesh computer has no connection to the community, so figures shown here may be wrong. Check its internet connection. If that works, tell your community.',
  unconfirmed:
    'The community has not confirmed the latest figures, so they may still change. Your power stays on. Keep your Wattmesh computer on and online, and tell your community.',
  behind:
    'These figures are out of date. Check that your Wattmesh computer is online. If it is, tell your community.',
  stranded:
    'Your Wattmesh computer and the community have different records. Your meter readings may not get through, so these figures and your bill may be wrong. Your power stays on. Keep the computer on, and tell your community now.',
  meter:
    'Your meter readings are not getting through. Check the power and Wi-Fi of your meter reader. If this stays, tell your community.',
  'meter-count':
    'Your meter reader is on, but its energy count is stuck or does not match the power it shows, so your bill may be wrong. Tell the person who set it up.',
  'meter-export':
    'Your home seems to feed electricity into the grid, but your meter reader does not count it, so you are not paid for it. Tell the person who set it up.',
  'meter-inputs':
    'Your meter reader measures several lines, but only one is counted, so your bill may be wrong. Ask the person who set it up to choose the right ones.',
  'meter-power':
    'Your meter reader counts your energy, but the power that it shows has frozen. Your bill does not depend on that figure. Restart the reader. If this stays or comes back, tell the person who set it up.',
  'meter-rare':
    'Your meter reader is online, but sends its energy count too rarely, so your home often cannot trade. Ask the person who set it up to make it report every minute. This note can stay for a day after that.',
  'readings-refused':
    'Your meter readings cannot be used, so your electricity is estimated for now, and not shared with the community. Tell the person who set up your meter reader. If this stays, tell your community.',
  'readings-late':
    'Your meter works, but some readings reached the community too late. Your electricity of that time is not shared; official meter data can correct this. Keep your Wattmesh computer on and online.',
  devices:
    'The reports of your battery or solar system are unreadable or do not match your meter. Tell the person who set them up.',
  'battery-silent':
    'Your battery or solar system is not sending its figures, so your battery may save you less. Check that they are switched on and online. If this stays, tell the person who set them up.',
  'battery-ignores':
    'Your battery did not charge or supply power when it was asked to, so it saves you less. Check that it is switched on and online. Wattmesh keeps trying. If this stays for more than a day, tell the person who set it up.',
  'battery-unsteered':
    'Wattmesh cannot control your battery at the moment, so it saves you less. Check that your meter reader and your Wattmesh computer are online. If they are, tell the person who set up your battery.',
  disk: 'Your Wattmesh computer has run out of storage space. Free some, and it carries on by itself.',
  'disk-low':
    'Your Wattmesh computer is running out of storage space. Free some soon, or it will stop trading for you.',
  'disk-stalled':
    'Your Wattmesh computer cannot save anything, because its disk or memory card does not respond. Check that it is plugged in firmly. If this stays, it may need replacing.',
  clock: 'The clock of your Wattmesh computer is wrong. Turn on automatic time.',
  update: 'Your Wattmesh computer needs a software update.',
  key: 'Your community has a new key for your home, which your Wattmesh computer is not using. Without it, your readings and trades stop. Your power stays on. Restart your Wattmesh computer. If this stays, tell your community.',
  'credit-low':
    'You are close to your credit limit. Pay what is due, or ask your community for a higher limit.',
  'credit-exhausted':
    'You have reached your credit limit. Your power stays on. Pay what is due, or ask your community for a higher limit.',
  suspended: 'Your community has paused your trading for now. Your power stays on. Ask them why.',
  expulsion: 'Your community is about to end your membership. Contact them now if you want to object.',
  ended: 'Your membership has ended. Keep your Wattmesh computer on until you have your last invoice.',
  members:
    'Members of your community need attention. To see who and why, open “Technical pages” on your Wattmesh computer, or run this command there: wattmesh status',
};

export const EN = {
  title: 'My home',
  language: 'Language',
  loading: 'Loading …',
  unreachable: 'Your Wattmesh computer is not answering. What you see may be out of date.',
  failed:
    'Your Wattmesh computer could not work out your figures. If this stays, tell the person who set it up.',
  applicant: 'This home is not a member yet. Your figures appear once the community has admitted you.',
  syncDone: (percent: number) =>
    `Your Wattmesh computer is fetching the community’s records: ${percent} % done.`,
  syncLeft: (minutes: number) => `Time left: about ${minutes} min.`,
  syncCheckpoint:
    'Your community can help you start faster, from a checkpoint. You then trust whoever gives it to you for all earlier records.',
  starting: 'Your Wattmesh computer is still starting. Your figures appear shortly.',
  simulated: 'This is a demonstration: some or all of this electricity is simulated.',
  nothingYet: 'Your first figures appear shortly after your first meter reading.',

  tasksTitle: 'To do',
  noTasks: 'There is nothing you need to do.',
  tasks,
  payInvoice: 'Pay your last invoice, unless you have already paid or pay by direct debit.',

  saved: (month: string) => `Saved in ${month}`,
  lost: (month: string) => `Paid extra in ${month}`,
  period: (from: string, until: string) => `From ${from} until ${until}.`,
  alone: { cost: 'Cost at grid prices', income: 'Income at grid prices' },
  together: { cost: 'Cost with the community', income: 'Income with the community' },
  provisional: 'Not final yet.',
  comparison:
    'The saving compares what went through your meter with the same amounts at the standard tariff. Fees and agreed prices on your invoice can change it.',
  final: "Final, from the month's settlement.",
  notes: 'How this is worked out',
  run: {
    saved: 'Saved in this run',
    lost: 'Lost in this run',
    baseline: 'Against the same home without a community.',
    basis:
      'The home without a community is simulated. Energy left in a battery, car or water heater counts too.',
    lossCauses:
      'This happens if your levies were higher than what you gained from sharing and got back, or if electricity agreed ahead did not match what your meter showed.',
  },
  lossCauses:
    'Over a few days this can happen: levies are charged before rewards and refunds arrive, and electricity agreed ahead may not match what your meter shows.',
  estimates:
    'Some meter readings were missing or late. Your electricity of that time was not shared with the community, and what was read late costs the highest price of the gap. Only official meter data can bring back each hour’s own price on your invoice.',
  'settled-elsewhere': 'This month has been settled. Your invoice shows the final saving.',
  'no-readings':
    'There are no meter readings for this month yet, so your saving and your electricity are not known.',
  'no-tariff': 'The saving is not known, because your Wattmesh computer lacks an earlier tariff.',

  owe: 'What I owe',
  credit: 'In my favour',
  account: 'My account',
  open: { cost: 'Still open from invoices', income: 'In your favour from invoices' },
  sinceInvoice: { cost: 'Cost since the last invoice', income: 'Income since the last invoice' },
  running: { cost: 'Cost so far, less payments', income: 'In your favour so far' },
  paymentsLag: 'A payment may show here only with your next invoice.',
  notABill: 'The running amount is not a bill. Pay only what your invoice asks for.',
  runningNote:
    'The running amount covers all your electricity, also any that your own supplier bills. Unlike the saving, it also includes the latest hours and electricity bought or sold ahead.',

  energy: (month: string) => `My electricity in ${month}`,
  sun: 'From my solar panels',
  neighbours: 'From neighbours',
  grid: 'From the grid',
  toNeighbours: 'Given to neighbours',
  toGrid: 'Fed into the grid',
  sunNote: 'Solar power counts here if you used or stored it at home.',
  sunPrivate:
    'Solar power that you used at home is private. To see it, open the link that this command shows:',
  sunUnmeasured:
    'Solar power that you used at home is not shown: your meter does not see it, and your solar system has not reported it for this period.',

  hours: 'Best hours to use electricity',
  cheapest: (price: string) =>
    `About ${price} per kWh. A good time for the washing machine or the dishwasher.`,
  dearest: (price: string) => `The highest is about ${price} per kWh.`,
  flat: (price: string) => `Any time: about ${price} per kWh all day.`,
  forecast:
    'Expected prices for the next 24 hours. Your own spare solar power counts at what you would get for selling it.',
  privatePrices:
    'These prices come from your own electricity contract, so they are shown only after a login. This command sets one up:',
  noPrices: 'There is no price forecast at the moment.',

  invoices: 'My invoices',
  noInvoices: 'No month has ended yet.',
  invoiced: { cost: 'Invoiced', income: 'Credited' },
  noInvoice: 'No invoice recorded here',
  monthSaved: (amount: string) => `saved ${amount}`,
  monthLost: (amount: string) => `paid ${amount} extra`,
  notFinal: 'not final',
  seeInvoice: 'saving: see the invoice',
  invoicesNote: 'Your community sends you the invoices themselves.',

  password: 'Password',
  passwordHint: 'You got it when this page was turned on, from the command:',
  locked:
    'This page is private. To open it, run this command on the computer that runs Wattmesh, and follow the link that it shows:',
  folder: 'FOLDER',
  logIn: 'Log in',
  linkRefused:
    'The link did not work. It is wrong, already used or too old, or your Wattmesh computer has restarted since.',
  loginEnded:
    'You were logged out, because your Wattmesh computer has restarted or has a new password. Log in again.',
  keyStays: 'You are still logged in, so you need no link.',
  logOut: 'Log out',
  stillLoggedIn:
    'You are still logged in, because your Wattmesh computer did not answer. Try again when you are connected.',
  refused: {
    wrong: 'That password is wrong.',
    locked: 'Too many attempts. Try again in five minutes.',
    unset: 'No password is set. The command above creates one.',
    failed: 'The login did not work. Try again.',
  },
  notEncrypted:
    'This connection is not encrypted. Others in your home network could read this page and your password.',
  encrypted: 'The connection from this device is encrypted.',
  timeZone: 'Time zone',
  technical: 'Technical pages',
};

export type Words = typeof EN;
