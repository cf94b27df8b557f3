/** The page for neighbours, in German. Model-translated from words-en.ts. */
import type { Words } from './words-en.ts';

export const DE: Words = {
  locale: 'de-DE',
  title: '{name}: Was das Teilen von Strom bringen würde',
  basis: 'Mitglieder: {members}. Berechnet für die Zeit vom {from} bis {to}.',
  range: '{low} bis {high}',
  saves: 'Zusammen würden die Mitglieder {amount} im Jahr sparen.',
  loses: 'Zusammen würden die Mitglieder {amount} im Jahr mehr zahlen.',
  savesNothing: 'Das Teilen würde nichts sparen.',
  share: 'Das sind {percent} der {cost}, die sie ohne Gemeinschaft zahlen würden.',
  shareToday:
    'Machen alle weiter wie heute, sparen sie {amount}: {percent} der {cost}, die sie allein zahlen würden.',
  shareBest:
    'Laufen alle Geräte zur besten Zeit, sparen sie {amount}: {percent} der {cost}, die sie dann allein zahlen würden.',
  incomeShare: 'Ohne Gemeinschaft würden sie {cost} im Jahr einnehmen.',
  incentive: 'Die Ersparnis enthält die GSE-Förderung für geteilten Strom: {amount} im Jahr.',
  grant: 'Die Ersparnis enthält {amount} aus einem einmaligen Zuschuss, den es nicht jedes Jahr gibt.',
  ownDevices:
    'Speicher, Autos und Boiler zur richtigen Zeit zu laden, bringt weitere {amount} im Jahr. Dafür braucht es keine Gemeinschaft.',
  possibleOwnDevices:
    'Speicher, Autos und Boiler zur besten Zeit zu laden, könnte außerdem bis zu {amount} im Jahr bringen. Dafür braucht es keine Gemeinschaft.',
  seasonal:
    'Die Daten umfassen nur {days} von 365 Tagen; die Ersparnis in dieser Zeit beträgt {amount}. Die Jahreswerte nehmen an, dass das ganze Jahr so verläuft. Sonne und Verbrauch ändern sich mit den Jahreszeiten, ein echtes Jahr kann also ganz anders ausfallen.',
  storedLess:
    'Die Speicher sind am Ende leerer als ohne Gemeinschaft; die Jahresersparnis ist daher um etwa {amount} zu hoch.',
  storedMore:
    'Die Speicher sind am Ende voller als ohne Gemeinschaft; die Jahresersparnis ist daher um etwa {amount} zu niedrig.',
  synthetic: 'Verbrauch und Solarertrag sind ganz oder teilweise berechnet, nicht gemessen.',
  nobodyLoses: 'Niemand würde mehr zahlen als ohne Gemeinschaft.',
  losers: 'Mehrkosten im Jahr durch die Gemeinschaft: {names}.',
  storedLosers:
    'Diese Mitglieder zeigen nur deshalb einen Verlust, weil ihr Speicher am Ende mehr noch ungenutzten Strom enthält: {names}.',
  possibleLosers: 'Mögliche Mehrkosten im Jahr durch die Gemeinschaft, höchstens: {names}.',

  peaksTitle: 'Die höchste Netzbelastung',
  peakCase: 'Alle Mitglieder zusammen',
  importPeak: 'Höchster Bezug, kW',
  exportPeak: 'Höchste Einspeisung, kW',
  peakPlanned: 'Mit Planung',
  peakUnplanned: 'Ohne Planung',
  peakWithPolicy: 'Mit Regulierung',
  peakWithoutPolicy: 'Ohne Regulierung',
  peakEstimate: 'Schätzung',
  peaksNote:
    'Ohne Planung laden Autos und Boiler sofort, und jeder Speicher versorgt nur sein eigenes Haus. Die Werte sind Mittel über einen Zeitschritt; kurze Spitzen sind höher.',
  importPeakName: 'den höchsten Netzbezug',
  exportPeakName: 'die höchste Einspeisung',
  planningRaises: 'Die Planung erhöht {peak} von {from} auf {to} kW.',
  policyRaises: 'Die Regulierung erhöht {peak} von {from} auf {to} kW.',
  controlledRaises: 'Planung und Steuerprogramm zusammen erhöhen {peak} von {from} auf {to} kW.',
  allRaises: 'Planung, Steuerprogramm und Regulierung zusammen erhöhen {peak} von {from} auf {to} kW.',
  bothRaises: 'Planung und Regulierung zusammen erhöhen {peak} von {from} auf {to} kW.',
  shortfalls:
    'Der Netzanschluss ist zu klein, um das Auto rechtzeitig zu laden oder das Wasser zu erwärmen. Diese Energie fehlt im Zeitraum und ist in den Kosten nicht enthalten: {names}.',

  membersTitle: 'Wer mitmacht und wer wie viel spart',
  member: 'Mitglied',
  equipment: 'Ausstattung',
  tariff: 'Preise des Lieferanten je kWh',
  standAlone: 'Kosten allein, {currency} im Jahr',
  saving: 'Ersparnis durch Teilen, {currency} im Jahr',
  percent: 'Ersparnis in Prozent',
  ownGain: 'Vorteil durch eigene Geräte, {currency} im Jahr',
  total: 'Summe',
  bestTotal: 'Summe im besten Fall',
  pv: 'Solaranlage {size} kWp',
  unsizedPv: 'Solaranlage',
  battery: 'Speicher {size} kWh',
  heatPump: 'Wärmepumpe',
  car: 'Elektroauto',
  waterHeater: 'Boiler',
  exportLimit: 'Einspeisung auf {size} kW begrenzt',
  noEquipment: 'keine',
  prices: 'Bezug {buy}, Einspeisung {sell}',
  fixedCharges: 'zuzüglich fester Entgelte',
  commonTariff:
    'Für alle gelten dieselben Preise des Lieferanten, in {currency} je kWh mit Steuern: {prices}.',
  ownTariffs: 'Die Preise der Lieferanten sind in {currency} je kWh angegeben, mit Steuern.',
  aloneNote:
    '„Kosten allein“ sind das, was ein Mitglied mit derselben Ausstattung ohne Gemeinschaft an seinen Lieferanten zahlen würde.',
  incomeNote: 'Negative Kosten sind Einnahmen; die Prozentzahl zeigt dann, wie stark sie steigen.',
  beyondCostNote: 'Über 100\u00a0% wird aus der Rechnung eine Einnahme.',
  rangeNote:
    'Das eine Ende einer Spanne gilt, wenn alle weitermachen wie heute. Das andere gilt, wenn alle Geräte zur bestmöglichen Zeit laufen; echte Haushalte erreichen das nicht ganz.',
  rowsNote:
    'Die Zeilen der Mitglieder gelten, wenn alle weitermachen wie heute. Die „Summe im besten Fall“ setzt perfektes Steuern und Teilen voraus, was echte Haushalte nicht ganz erreichen; wie sie verteilt wird, hängt von den vereinbarten Preisen ab.',
  possibleOwnGainNote:
    'Der „Vorteil durch eigene Geräte“ ist das, was Laden zur besten Zeit ohne Gemeinschaft höchstens bringt. Nur in der „Summe im besten Fall“ ist er von den Kosten ohne Steuerung abgezogen.',
  ownGainNote:
    'Der „Vorteil durch eigene Geräte“ entsteht durch geplantes Laden. Er ist in „Kosten allein“ schon enthalten.',

  variantsTitle: 'Welche Variante sich wann bezahlt macht',
  variant: 'Variante',
  investment: 'Investition, {currency}',
  yearlyGain: 'Vorteil aller, {currency} im Jahr',
  payback: 'Bezahlt nach',
  variantLosers: 'Schlechter gestellt als heute',
  years: '{years} Jahren',
  atOnce: 'keine Investition',
  never: 'nie',
  atBest: 'bestenfalls {years} Jahren, vielleicht nie',
  afterLifetime: 'länger als die Lebensdauer von {years} Jahren',
  maybeAfterLifetime: 'vielleicht länger als die Lebensdauer von {years} Jahren',
  possibly: 'möglicherweise {names}',
  nobody: 'niemand',

  paysBack: '„{name}“ macht sich für die Zahlenden nach {years} Jahren bezahlt.',
  paysBackAtBest:
    '„{name}“ macht sich für die Zahlenden bestenfalls nach {years} Jahren bezahlt, vielleicht nie.',
  paysBackLate:
    '„{name}“ wäre für die Zahlenden erst nach {years} Jahren bezahlt, hält aber nur {life} Jahre.',
  paysBackNever: '„{name}“ macht sich für die Zahlenden nie bezahlt.',
  ownersPay: 'Wer zahlt ({names}), investiert {investment} und hat davon {gain} im Jahr.',
  pessimisticYears: 'Im ungünstigen Fall ist das Geld nach {years} zurück.',
  pessimisticNever: 'Im ungünstigen Fall kommt das Geld nie zurück.',
  soonest: 'Von den Investitionen unten ist sie am schnellsten bezahlt, wenn alle weitermachen wie heute.',
  optionGains: 'Mit „{name}“ hätten die Mitglieder zusammen {amount} im Jahr mehr.',
  optionLoses: 'Mit „{name}“ würden die Mitglieder zusammen {amount} im Jahr mehr zahlen.',
  owners: 'Wer zahlt',
  memberCount: '{count} Mitglieder',
  ownersGain: 'Deren Vorteil, {currency} im Jahr',
  pessimisticPayback: 'Im ungünstigen Fall nach',
  gainNote:
    'Vorteile gelten gegenüber heute, nach Betriebskosten. Für „Bezahlt nach“ zählt nur der Vorteil der Zahlenden.',
  bestSizeNote: 'Von den geprüften Größen ist „{name}“ für die Zahlenden die beste.',
  gainsTitle: 'Was jedes Mitglied davon hat, in {currency} im Jahr',
  todayTitle: 'Die Mitglieder heute, ohne diese Varianten',
  load: 'Verbrauch, kWh im Jahr',
  uncontrolled: 'Kosten ohne Steuerung, {currency} im Jahr',
  uncontrolledNote:
    '„Kosten ohne Steuerung“ zahlt ein Mitglied ohne Gemeinschaft an seinen Lieferanten, wenn sich kein Gerät nach den Preisen richtet.',

  noTariff:
    'Die Strompreise sind Platzhalter. Entscheiden Sie erst, wenn die echten Preise eingetragen sind.',
  noCharges:
    'Für geteilten Strom sind keine Entgelte eingetragen. Im öffentlichen Netz fallen meist Netzentgelte und Abgaben an, die den Vorteil mindern. Fragen Sie Ihren Netzbetreiber.',
  noLocation:
    'Es ist kein Standort eingetragen; Sonne und Temperaturen können daher die eines anderen Landes sein.',
  seasonalOptions:
    'Die Daten umfassen nur {days} von 365 Tagen. Alle Jahreswerte nehmen an, dass das ganze Jahr so verläuft; ein echtes Jahr kann also ganz anders ausfallen.',

  assumptionsTitle: 'Was diese Zahlen voraussetzen',
  today: 'heute',
  yieldTopic: 'Solarertrag',
  modelledYield:
    '{kwh} kWh je kWp im Jahr, berechnet für unverschattete Module nach {direction} mit {tilt}° Neigung und 14\u00a0% Verlusten',
  statedYield: '{kwh} kWh je kWp im Jahr, berechnet aus dem eingetragenen Ertrag',
  measuredYield: '{kwh} kWh je kWp im Jahr, aus Messwerten',
  compass: 'Norden,Nordosten,Osten,Südosten,Süden,Südwesten,Westen,Nordwesten',
  climate:
    'Wetter: berechnet aus langjährigen Mitteln von Sonne und Temperatur bei {towns}. Die echte Sonnenmenge kann um 5 bis 10\u00a0% abweichen, im Gebirge um mehr.',
  alps: 'In Alpentälern ist das mehrere Grad zu kalt, über 1.000 m zu warm. Der Schatten der Berge fehlt.',
  fjords: 'In Westnorwegen kann die berechnete Sonnenmenge 20\u00a0% zu hoch sein.',
  tooDark: 'In dieser Gegend ist die berechnete Sonnenmenge bis zu 5\u00a0% zu niedrig.',
  outsideEurope: 'Außerhalb Europas sind diese Mittel grob und ungeprüft.',
  remote: 'Dieser Ort ist über 300 km entfernt; prüfen Sie den Standort.',
  weatherFile: 'Wetter: aus der Datei {file}.',
  loadTopic: 'Verbrauch',
  measuredLoad: 'gemessen',
  billedLoad:
    'die eingetragene Jahresmenge, wie bei einem durchschnittlichen Haushalt auf die Stunden verteilt',
  estimatedLoad: 'nicht gemessen, sondern aus Personenzahl, Wohnfläche und Heizung geschätzt',
  sharedTopic: 'Geteilter Strom',
  sharedFree: 'Nachbarn zahlen dem Erzeuger {price} {currency} je kWh, aber keine Netzentgelte oder Abgaben',
  sharedCharged:
    'Nachbarn zahlen dem Erzeuger {price} {currency} je kWh, dazu kommen {charges} an Netzentgelten und Abgaben',
  invoicedPrices: 'Mitglieder zahlen {buy} {currency} je kWh mit Umsatzsteuer, Erzeuger erhalten {sell}',
  invoicedOnTop: 'das kommt zu den Rechnungen der Versorger hinzu',
  invoicedCharges: 'dazu kommen {charges} an Netzentgelten und Abgaben',
  invoicedFee: 'jedes Mitglied zahlt einen Beitrag von {amount} im Monat',
  invoicedIncentive: 'die Gemeinschaft behält {percent}\u00a0% der Förderung',
  invoicedRest: 'was die Gemeinschaft behält, zählt nicht als Ersparnis',
  upkeepTopic: 'Betriebskosten',
  upkeep: '{amount} im Jahr',
  noUpkeep: 'nicht eingerechnet',
  otherSavings: 'andere Einsparungen überwiegen um {amount} im Jahr',
  lifetimeTopic: 'Lebensdauer',
  lifetime: '{years} Jahre',
  future:
    'Preise und Ertrag bleiben gleich, ohne Kredite und Einkommensteuer. Zahlende gelten als schlechter gestellt, wenn ihr Geld weniger als {percent}\u00a0% im Jahr bringt.',
  pessimisticCase:
    'Ungünstiger Fall: {yield}\u00a0% weniger Solarertrag, {prices}\u00a0% niedrigere Preise für Bezug und Einspeisung, keine gesteuerten Geräte.',

  appendix: 'Anhang: technische Einzelheiten (auf Englisch)',
};
