/** The page for neighbours, in Italian. Model-translated from words-en.ts. */
import type { Words } from './words-en.ts';

export const IT: Words = {
  locale: 'it-IT',
  title: "{name}: quanto renderebbe condividere l'energia",
  basis: 'Membri: {members}. Calcolo per il periodo dal {from} al {to}.',
  range: 'da {low} a {high}',
  saves: "Insieme, i membri risparmierebbero {amount} all'anno.",
  loses: "Insieme, i membri pagherebbero {amount} in più all'anno.",
  savesNothing: 'La condivisione non farebbe risparmiare nulla.',
  share: 'Rispetto ai {cost} che pagherebbero senza la comunità: {percent}.',
  shareToday:
    'Se tutti continuano come oggi, risparmiano {amount}: {percent} dei {cost} che pagherebbero da soli.',
  shareBest:
    'Se tutti gli apparecchi funzionano nei momenti migliori, risparmiano {amount}: {percent} dei {cost} che in quel caso pagherebbero da soli.',
  incomeShare: "Senza la comunità incasserebbero {cost} all'anno.",
  incentive: "Il risparmio comprende l'incentivo GSE per l'energia condivisa: {amount} all'anno.",
  grant: 'Il risparmio comprende {amount} di un contributo una tantum, che non si ripete ogni anno.',
  ownDevices:
    "Caricare batterie, auto e scaldabagni nei momenti giusti rende in più {amount} all'anno. Per questo non serve la comunità.",
  possibleOwnDevices:
    "Caricare batterie, auto e scaldabagni nei momenti migliori potrebbe rendere inoltre fino a {amount} all'anno. Per questo non serve la comunità.",
  seasonal:
    "I dati coprono solo {days} su 365 giorni; il risparmio in questo periodo è {amount}. I valori annui suppongono che tutto l'anno sia così. Sole e consumi cambiano con le stagioni, quindi un anno reale può essere molto diverso.",
  storedLess:
    'Alla fine le batterie sono più scariche che senza la comunità: il risparmio annuo è sovrastimato di circa {amount}.',
  storedMore:
    'Alla fine le batterie sono più cariche che senza la comunità: il risparmio annuo è sottostimato di circa {amount}.',
  synthetic: 'Consumi e produzione solare sono in tutto o in parte simulati, non misurati.',
  nobodyLoses: 'Nessuno pagherebbe più che senza la comunità.',
  losers: "Spesa in più all'anno con la comunità: {names}.",
  storedLosers:
    'Questi membri risultano in perdita solo perché alla fine la loro batteria contiene più energia non ancora usata: {names}.',
  possibleLosers: "Possibile spesa in più all'anno con la comunità, al massimo: {names}.",

  peaksTitle: 'Il carico massimo sulla rete',
  peakCase: 'Tutti i membri insieme',
  importPeak: 'Prelievo massimo, kW',
  exportPeak: 'Immissione massima, kW',
  peakPlanned: 'Con pianificazione',
  peakUnplanned: 'Senza pianificazione',
  peakWithPolicy: 'Con la regolazione',
  peakWithoutPolicy: 'Senza la regolazione',
  peakEstimate: 'stima',
  peaksNote:
    'Senza pianificazione, auto e scaldacqua si caricano subito e ogni batteria serve solo la propria casa. I valori sono medie su un intervallo; i picchi brevi sono più alti.',
  importPeakName: 'il prelievo massimo dalla rete',
  exportPeakName: "l'immissione massima",
  planningRaises: 'La pianificazione aumenta {peak} da {from} a {to} kW.',
  policyRaises: 'La regolazione aumenta {peak} da {from} a {to} kW.',
  controlledRaises: 'Pianificazione e programma di controllo insieme aumentano {peak} da {from} a {to} kW.',
  allRaises:
    'Pianificazione, programma di controllo e regolazione insieme aumentano {peak} da {from} a {to} kW.',
  bothRaises: 'Pianificazione e regolazione insieme aumentano {peak} da {from} a {to} kW.',
  shortfalls:
    "L'allacciamento alla rete è troppo piccolo per caricare l'auto o scaldare l'acqua in tempo. Questa energia manca nel periodo e non è inclusa nei costi: {names}.",

  membersTitle: 'Chi partecipa e quanto risparmia',
  member: 'Membro',
  equipment: 'Impianti',
  tariff: 'Prezzi del fornitore per kWh',
  standAlone: "Costo da soli, {currency} all'anno",
  saving: "Risparmio dalla condivisione, {currency} all'anno",
  percent: 'Risparmio in percentuale',
  ownGain: "Vantaggio dai propri apparecchi, {currency} all'anno",
  total: 'Totale',
  bestTotal: 'Totale nel caso migliore',
  pv: 'fotovoltaico {size} kWp',
  unsizedPv: 'fotovoltaico',
  battery: 'batteria {size} kWh',
  heatPump: 'pompa di calore',
  car: 'auto elettrica',
  waterHeater: 'scaldabagno',
  exportLimit: 'immissione limitata a {size} kW',
  noEquipment: 'nessuno',
  prices: 'prelievo {buy}, immissione {sell}',
  fixedCharges: 'più quote fisse',
  commonTariff:
    'Per tutti valgono gli stessi prezzi del fornitore, in {currency} per kWh, imposte incluse: {prices}.',
  ownTariffs: 'I prezzi dei fornitori sono in {currency} per kWh, imposte incluse.',
  aloneNote:
    'Il «costo da soli» è quanto un membro pagherebbe al suo fornitore con gli stessi impianti e senza la comunità.',
  incomeNote: "Un costo negativo è un'entrata; la percentuale indica allora di quanto aumenta.",
  beyondCostNote: "Oltre il 100\u00a0% la bolletta diventa un'entrata.",
  rangeNote:
    "Un estremo dell'intervallo vale se tutti continuano come oggi. L'altro vale se tutti gli apparecchi funzionano nei momenti migliori, cosa che le case reali non raggiungono del tutto.",
  rowsNote:
    'Le righe dei membri valgono se tutti continuano come oggi. Il «totale nel caso migliore» suppone controllo e condivisione perfetti, che le case reali non raggiungono del tutto; la sua ripartizione dipende dai prezzi concordati.',
  possibleOwnGainNote:
    'Il «vantaggio dai propri apparecchi» è il massimo che la ricarica nei momenti migliori può rendere senza comunità. Solo il «totale nel caso migliore» lo sottrae dal costo senza controllo.',
  ownGainNote:
    'Il «vantaggio dai propri apparecchi» nasce dal programmarne la ricarica. È già compreso nel «costo da soli».',

  variantsTitle: 'Quale opzione si ripaga, e quando',
  variant: 'Opzione',
  investment: 'Investimento, {currency}',
  yearlyGain: "Vantaggio di tutti, {currency} all'anno",
  payback: 'Tempo di rientro',
  variantLosers: 'Chi ci perde rispetto a oggi',
  years: '{years} anni',
  atOnce: 'nessun investimento',
  never: 'mai',
  atBest: '{years} anni nel caso migliore, forse mai',
  afterLifetime: 'oltre la sua durata di {years} anni',
  maybeAfterLifetime: 'forse oltre la sua durata di {years} anni',
  possibly: 'forse {names}',
  nobody: 'nessuno',

  paysBack: 'Per chi investe, «{name}» si ripaga in {years} anni.',
  paysBackAtBest: 'Per chi investe, «{name}» si ripaga in {years} anni nel caso migliore, forse mai.',
  paysBackLate: 'Per chi investe, «{name}» si ripagherebbe in {years} anni, ma ne dura {life}.',
  paysBackNever: 'Per chi investe, «{name}» non si ripaga mai.',
  ownersPay: "Chi paga ({names}) investe {investment} e ne ricava {gain} all'anno.",
  pessimisticYears: 'Nel caso pessimistico servono {years}.',
  pessimisticNever: 'Nel caso pessimistico non si ripaga mai.',
  soonest: 'Tra gli investimenti qui sotto è il primo a ripagarsi, se tutti continuano come oggi.',
  optionGains: "Con «{name}» i membri guadagnerebbero insieme {amount} all'anno.",
  optionLoses: "Con «{name}» i membri pagherebbero insieme {amount} in più all'anno.",
  owners: 'Chi paga',
  memberCount: '{count} membri',
  ownersGain: "Vantaggio di chi paga, {currency} all'anno",
  pessimisticPayback: 'Caso pessimistico',
  gainNote:
    'I vantaggi sono rispetto a oggi, al netto della manutenzione. Il rientro conta solo il vantaggio di chi paga.',
  bestSizeNote: 'Tra le taglie provate, «{name}» è la migliore per chi paga.',
  gainsTitle: "Quanto guadagna ogni membro, in {currency} all'anno",
  todayTitle: 'I membri oggi, senza queste opzioni',
  load: "Consumo, kWh all'anno",
  uncontrolled: "Costo senza controllo, {currency} all'anno",
  uncontrolledNote:
    'Il «costo senza controllo» è quanto un membro paga al suo fornitore senza la comunità e senza programmare gli apparecchi secondo i prezzi.',

  noTariff: "I prezzi dell'energia sono solo di esempio. Non decidete prima che siano inseriti quelli reali.",
  noCharges:
    "Non sono stati inseriti oneri sull'energia condivisa. Sulla rete pubblica di solito si pagano oneri di rete e imposte, che riducono il vantaggio. Chiedete al distributore.",
  noLocation: 'Non è stata inserita la località: sole e temperature possono essere quelli di un altro paese.',
  seasonalOptions:
    "I dati coprono solo {days} su 365 giorni. Valori annui e tempi di rientro suppongono che tutto l'anno sia così, quindi un anno reale può essere molto diverso.",

  assumptionsTitle: 'Su quali ipotesi si basano le cifre',
  today: 'oggi',
  yieldTopic: 'Resa del fotovoltaico',
  modelledYield:
    "{kwh} kWh per kWp all'anno, simulata per pannelli senza ombre rivolti a {direction}, con inclinazione {tilt}° e perdite del 14\u00a0%",
  statedYield: "{kwh} kWh per kWp all'anno, simulata in base alla resa inserita",
  measuredYield: "{kwh} kWh per kWp all'anno, dalla produzione misurata",
  compass: 'nord,nord-est,est,sud-est,sud,sud-ovest,ovest,nord-ovest',
  climate:
    'Meteo: simulato dalle medie pluriennali di sole e temperatura vicino a {towns}. Il sole reale può differire del 5–10\u00a0%, in montagna di più.',
  alps: "Nelle valli alpine risulta troppo freddo di alcuni gradi, sopra i 1000 m troppo caldo. Manca l'ombra delle montagne.",
  fjords: 'Nella Norvegia occidentale il sole simulato può essere sovrastimato del 20\u00a0%.',
  tooDark: 'In questa zona il sole simulato è sottostimato fino al 5\u00a0%.',
  outsideEurope: "Fuori dall'Europa queste medie sono approssimative e non verificate.",
  remote: 'Quel luogo dista più di 300 km: controllate la località.',
  weatherFile: 'Meteo: dal file {file}.',
  loadTopic: 'Consumi',
  measuredLoad: 'misurati',
  billedLoad: 'il totale annuo inserito, distribuito sulle ore come in una casa media',
  estimatedLoad: 'non misurati, ma stimati da abitanti, superficie e riscaldamento',
  sharedTopic: 'Energia condivisa',
  sharedFree: 'i vicini pagano al produttore {price} {currency} per kWh, senza oneri di rete né imposte',
  sharedCharged:
    'i vicini pagano al produttore {price} {currency} per kWh, più {charges} di oneri di rete e imposte',
  invoicedPrices: 'i membri pagano {buy} {currency} per kWh, IVA inclusa, e i produttori ricevono {sell}',
  invoicedOnTop: 'ciò si aggiunge alle bollette dei fornitori',
  invoicedCharges: 'si aggiungono {charges} di oneri di rete e imposte',
  invoicedFee: 'ogni membro paga una quota di {amount} al mese',
  invoicedIncentive: "la comunità trattiene il {percent}\u00a0% dell'incentivo",
  invoicedRest: 'ciò che la comunità trattiene non conta come risparmio',
  upkeepTopic: 'Manutenzione',
  upkeep: "{amount} all'anno",
  noUpkeep: 'non conteggiata',
  otherSavings: "altri risparmi la superano di {amount} all'anno",
  lifetimeTopic: 'Durata degli impianti',
  lifetime: '{years} anni',
  future:
    "Prezzi e produzione restano costanti, senza prestiti né imposte sul reddito. Chi paga ci perde se il suo denaro rende meno del {percent}\u00a0% all'anno.",
  pessimisticCase:
    'Caso pessimistico: {yield}\u00a0% di resa in meno, prezzi di prelievo e immissione più bassi del {prices}\u00a0%, nessun apparecchio programmato.',

  appendix: 'Appendice: dettagli tecnici (in inglese)',
};
