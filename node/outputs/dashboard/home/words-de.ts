/** German text of "My home". Model-translated from words-en.ts. */
import type { Words } from './words-en.ts';

export const DE: Words = {
  title: 'Mein Zuhause',
  language: 'Sprache',
  loading: 'Wird geladen …',
  unreachable: 'Ihr Wattmesh-Rechner antwortet nicht. Die Anzeige ist vielleicht veraltet.',
  failed:
    'Ihr Wattmesh-Rechner konnte Ihre Zahlen nicht berechnen. Bleibt das so, wenden Sie sich an die Person, die ihn eingerichtet hat.',
  applicant:
    'Dieser Haushalt ist noch kein Mitglied. Ihre Zahlen erscheinen nach der Aufnahme in die Gemeinschaft.',
  syncDone: (percent) => `Ihr Wattmesh-Rechner lädt die Daten der Gemeinschaft: ${percent} % erledigt.`,
  syncLeft: (minutes) => `Restzeit: etwa ${minutes} Min.`,
  syncCheckpoint:
    'Mit einem Checkpoint Ihrer Gemeinschaft geht es schneller. Für alle früheren Daten vertrauen Sie dann der Person, von der Sie ihn erhalten.',
  starting: 'Ihr Wattmesh-Rechner startet noch. Ihre Zahlen erscheinen in Kürze.',
  simulated: 'Dies ist eine Vorführung: Der Strom ist ganz oder teilweise simuliert.',
  nothingYet: 'Ihre ersten Zahlen erscheinen kurz nach dem ersten Zählerwert.',

  tasksTitle: 'Zu erledigen',
  noTasks: 'Sie müssen nichts tun.',
  tasks: {
    offline:
      'Ihr Wattmesh-Rechner hat keine Verbindung zur Gemeinschaft; die Zahlen hier können daher falsch sein. Prüfen Sie seine Internetverbindung. Wenn sie funktioniert, informieren Sie Ihre Gemeinschaft.',
    unconfirmed:
      'Die Gemeinschaft hat die neuesten Zahlen nicht bestätigt; sie können sich noch ändern. Ihr Strom bleibt an. Lassen Sie Ihren Wattmesh-Rechner eingeschaltet und online, und informieren Sie Ihre Gemeinschaft.',
    behind:
      'Diese Zahlen sind veraltet. Prüfen Sie, ob Ihr Wattmesh-Rechner online ist. Wenn ja, informieren Sie Ihre Gemeinschaft.',
    stranded:
      'Ihr Wattmesh-Rechner und die Gemeinschaft haben verschiedene Daten. Ihre Zählerwerte kommen möglicherweise nicht an; diese Zahlen und Ihre Rechnung können daher falsch sein. Ihr Strom bleibt an. Lassen Sie den Rechner eingeschaltet, und informieren Sie jetzt Ihre Gemeinschaft.',
    meter:
      'Ihre Zählerwerte kommen nicht an. Prüfen Sie Strom und WLAN des Lesegeräts. Bleibt das so, informieren Sie Ihre Gemeinschaft.',
    'meter-count':
      'Ihr Lesegerät ist eingeschaltet, aber sein Zählerstand steht still oder passt nicht zur angezeigten Leistung; Ihre Rechnung kann daher falsch sein. Wenden Sie sich an die Person, die es eingerichtet hat.',
    'meter-export':
      'Ihr Haushalt scheint Strom einzuspeisen, aber Ihr Lesegerät zählt ihn nicht; er wird Ihnen daher nicht vergütet. Wenden Sie sich an die Person, die es eingerichtet hat.',
    'meter-inputs':
      'Ihr Lesegerät misst mehrere Leitungen, aber nur eine wird gezählt; Ihre Rechnung kann daher falsch sein. Bitten Sie die Person, die es eingerichtet hat, die richtigen auszuwählen.',
    'meter-power':
      'Ihr Lesegerät zählt Ihre Energie, aber die angezeigte Leistung ist eingefroren. Ihre Rechnung hängt nicht von diesem Wert ab. Starten Sie das Gerät neu. Bleibt der Hinweis oder kommt er wieder, wenden Sie sich an die Person, die es eingerichtet hat.',
    'meter-rare':
      'Ihr Lesegerät ist online, sendet den Zählerstand aber zu selten; Ihr Haushalt kann daher oft nicht handeln. Bitten Sie die Person, die es eingerichtet hat, es jede Minute senden zu lassen. Dieser Hinweis kann danach noch einen Tag bleiben.',
    'readings-refused':
      'Ihre Zählerwerte sind nicht verwendbar; Ihr Strom wird daher vorerst geschätzt und nicht mit der Gemeinschaft geteilt. Wenden Sie sich an die Person, die Ihr Lesegerät eingerichtet hat. Bleibt das so, informieren Sie Ihre Gemeinschaft.',
    'readings-late':
      'Ihr Zähler funktioniert, aber einige Werte haben die Gemeinschaft zu spät erreicht. Ihr Strom dieser Zeit wird nicht geteilt; mit den offiziellen Zählerdaten lässt sich das korrigieren. Lassen Sie Ihren Wattmesh-Rechner eingeschaltet und online.',
    devices:
      'Die Meldungen Ihrer Batterie oder Solaranlage sind nicht lesbar oder passen nicht zum Zähler. Wenden Sie sich an die Person, die sie eingerichtet hat.',
    'battery-silent':
      'Ihre Batterie oder Solaranlage sendet keine Werte; die Batterie spart Ihnen daher vielleicht weniger. Prüfen Sie, ob beide eingeschaltet und online sind. Bleibt das so, wenden Sie sich an die Person, die sie eingerichtet hat.',
    'battery-ignores':
      'Ihre Batterie hat nicht wie verlangt geladen oder Strom abgegeben und spart Ihnen daher weniger. Prüfen Sie, ob sie eingeschaltet und online ist. Wattmesh versucht es weiter. Bleibt das länger als einen Tag so, wenden Sie sich an die Person, die sie eingerichtet hat.',
    'battery-unsteered':
      'Wattmesh kann Ihre Batterie gerade nicht steuern; sie spart Ihnen daher weniger. Prüfen Sie, ob das Lesegerät am Zähler und Ihr Wattmesh-Rechner online sind. Wenn ja, wenden Sie sich an die Person, die Ihre Batterie eingerichtet hat.',
    disk: 'Der Speicherplatz Ihres Wattmesh-Rechners ist voll. Schaffen Sie Platz, dann läuft er von selbst weiter.',
    'disk-low':
      'Auf Ihrem Wattmesh-Rechner wird der Speicherplatz knapp. Schaffen Sie bald Platz, sonst handelt er nicht mehr für Sie.',
    'disk-stalled':
      'Ihr Wattmesh-Rechner kann nichts speichern, weil seine Festplatte oder Speicherkarte nicht antwortet. Prüfen Sie, ob sie fest eingesteckt ist. Wenn das so bleibt, muss sie vielleicht ersetzt werden.',
    clock: 'Die Uhr Ihres Wattmesh-Rechners geht falsch. Schalten Sie die automatische Zeit ein.',
    update: 'Ihr Wattmesh-Rechner braucht ein Software-Update.',
    key: 'Ihre Gemeinschaft hat einen neuen Schlüssel für Ihr Zuhause, den Ihr Wattmesh-Rechner nicht verwendet. Ohne ihn werden keine Zählerstände gemeldet und es wird nicht gehandelt. Sie haben weiter Strom. Starten Sie Ihren Wattmesh-Rechner neu. Wenn das so bleibt, sagen Sie Ihrer Gemeinschaft Bescheid.',
    'credit-low':
      'Ihr Kreditrahmen ist fast ausgeschöpft. Zahlen Sie den fälligen Betrag, oder bitten Sie Ihre Gemeinschaft um einen höheren Rahmen.',
    'credit-exhausted':
      'Ihr Kreditrahmen ist ausgeschöpft. Sie haben weiter Strom. Zahlen Sie den fälligen Betrag, oder bitten Sie Ihre Gemeinschaft um einen höheren Rahmen.',
    suspended:
      'Ihre Gemeinschaft hat Ihren Handel vorerst ausgesetzt. Sie haben weiter Strom. Fragen Sie nach dem Grund.',
    expulsion:
      'Ihre Gemeinschaft will Ihre Mitgliedschaft beenden. Melden Sie sich jetzt, wenn Sie widersprechen möchten.',
    ended:
      'Ihre Mitgliedschaft ist beendet. Lassen Sie Ihren Wattmesh-Rechner bis zur letzten Rechnung eingeschaltet.',
    members:
      'Bei Mitgliedern Ihrer Gemeinschaft besteht Handlungsbedarf. Bei wem und warum, sehen Sie auf Ihrem Wattmesh-Rechner unter „Technische Seiten“ oder mit diesem Befehl: wattmesh status',
  },
  payInvoice:
    'Bezahlen Sie Ihre letzte Rechnung, falls Sie das noch nicht getan haben und nicht per Lastschrift zahlen.',

  saved: (month) => `Gespart im ${month}`,
  lost: (month) => `Mehr bezahlt im ${month}`,
  period: (from, until) => `Vom ${from} bis ${until}.`,
  alone: { cost: 'Kosten zu Netzpreisen', income: 'Einnahmen zu Netzpreisen' },
  together: { cost: 'Kosten mit der Gemeinschaft', income: 'Einnahmen mit der Gemeinschaft' },
  provisional: 'Noch nicht endgültig.',
  comparison:
    'Verglichen wird, was durch Ihren Zähler floss, mit denselben Mengen zum Standardtarif. Beiträge und vereinbarte Preise auf Ihrer Rechnung können das ändern.',
  final: 'Endgültig, laut Monatsabrechnung.',
  notes: 'So wird gerechnet',
  run: {
    saved: 'Gespart in diesem Testlauf',
    lost: 'Verlust in diesem Testlauf',
    baseline: 'Gegenüber demselben Haushalt ohne Gemeinschaft.',
    basis:
      'Der Haushalt ohne Gemeinschaft ist simuliert. Energie, die in Batterie, Auto oder Warmwasserspeicher bleibt, zählt mit.',
    lossCauses:
      'Das geschieht, wenn Ihre Umlagen höher waren als Ihr Gewinn aus dem Teilen und Ihre Erstattungen, oder wenn im Voraus vereinbarter Strom von Ihren Zählerwerten abwich.',
  },
  lossCauses:
    'Über wenige Tage kann das vorkommen: Umlagen fallen vor Prämien und Erstattungen an, und im Voraus vereinbarter Strom kann von Ihren Zählerwerten abweichen.',
  estimates:
    'Einige Zählerwerte fehlten oder kamen zu spät. Ihr Strom dieser Zeit wurde nicht mit der Gemeinschaft geteilt, und verspätet gemeldeter Strom kostet den höchsten Preis der Lücke. Nur mit den offiziellen Zählerdaten gilt auf Ihrer Rechnung wieder der Preis der jeweiligen Stunde.',
  'settled-elsewhere': 'Dieser Monat ist abgerechnet. Die endgültige Ersparnis steht auf Ihrer Rechnung.',
  'no-readings':
    'Für diesen Monat gibt es noch keine Zählerwerte. Ersparnis und Strommengen sind daher unbekannt.',
  'no-tariff': 'Die Ersparnis ist unbekannt, weil Ihrem Wattmesh-Rechner ein früherer Tarif fehlt.',

  owe: 'Was ich schulde',
  credit: 'Mein Guthaben',
  account: 'Mein Konto',
  open: { cost: 'Noch offen aus Rechnungen', income: 'Guthaben aus Rechnungen' },
  sinceInvoice: { cost: 'Kosten seit der letzten Rechnung', income: 'Einnahmen seit der letzten Rechnung' },
  running: { cost: 'Bisherige Kosten, abzüglich Zahlungen', income: 'Bisheriges Guthaben' },
  paymentsLag: 'Eine Zahlung erscheint hier vielleicht erst mit der nächsten Rechnung.',
  notABill: 'Der laufende Betrag ist keine Rechnung. Zahlen Sie nur, was auf Ihrer Rechnung steht.',
  runningNote:
    'Der laufende Betrag umfasst Ihren gesamten Strom, auch den, den ein eigener Lieferant abrechnet. Anders als die Ersparnis enthält er auch die letzten Stunden und im Voraus gekauften oder verkauften Strom.',

  energy: (month) => `Mein Strom im ${month}`,
  sun: 'Von meiner Solaranlage',
  neighbours: 'Von Nachbarn',
  grid: 'Aus dem Netz',
  toNeighbours: 'An Nachbarn abgegeben',
  toGrid: 'Ins Netz eingespeist',
  sunNote: 'Solarstrom zählt hier, wenn Sie ihn zu Hause verbraucht oder gespeichert haben.',
  sunPrivate:
    'Selbst verbrauchter Solarstrom ist privat. Um ihn zu sehen, öffnen Sie den Link, den dieser Befehl anzeigt:',
  sunUnmeasured:
    'Selbst verbrauchter Solarstrom wird nicht angezeigt: Ihr Zähler sieht ihn nicht, und Ihre Solaranlage hat ihn für diesen Zeitraum nicht gemeldet.',

  hours: 'Die besten Zeiten für Strom',
  cheapest: (price) => `Etwa ${price} pro kWh. Eine gute Zeit für Waschmaschine oder Geschirrspüler.`,
  dearest: (price) => `Der höchste liegt bei etwa ${price} pro kWh.`,
  flat: (price) => `Jederzeit: den ganzen Tag etwa ${price} pro kWh.`,
  forecast:
    'Erwartete Preise für die nächsten 24 Stunden. Eigener überschüssiger Solarstrom zählt mit dem Preis, den Sie beim Verkauf bekämen.',
  privatePrices:
    'Diese Preise stammen aus Ihrem eigenen Stromvertrag und erscheinen daher nur nach einer Anmeldung. Dieser Befehl richtet sie ein:',
  noPrices: 'Zurzeit gibt es keine Preisvorhersage.',

  invoices: 'Meine Rechnungen',
  noInvoices: 'Noch ist kein Monat zu Ende.',
  invoiced: { cost: 'Berechnet', income: 'Gutgeschrieben' },
  noInvoice: 'Hier ist keine Rechnung erfasst',
  monthSaved: (amount) => `${amount} gespart`,
  monthLost: (amount) => `${amount} mehr bezahlt`,
  notFinal: 'nicht endgültig',
  seeInvoice: 'Ersparnis: siehe Rechnung',
  invoicesNote: 'Die Rechnungen selbst erhalten Sie von Ihrer Gemeinschaft.',

  password: 'Passwort',
  passwordHint: 'Sie haben es beim Einschalten dieser Seite erhalten, mit dem Befehl:',
  locked:
    'Diese Seite ist privat. Führen Sie diesen Befehl auf dem Computer aus, auf dem Wattmesh läuft, und öffnen Sie den angezeigten Link:',
  folder: 'ORDNER',
  logIn: 'Anmelden',
  linkRefused:
    'Der Link hat nicht funktioniert. Er ist falsch, schon benutzt oder zu alt, oder Ihr Wattmesh-Computer wurde seitdem neu gestartet.',
  loginEnded:
    'Sie wurden abgemeldet, weil Ihr Wattmesh-Computer neu gestartet wurde oder ein neues Passwort hat. Melden Sie sich erneut an.',
  keyStays: 'Sie sind weiterhin angemeldet und brauchen keinen Link.',
  logOut: 'Abmelden',
  stillLoggedIn:
    'Sie sind noch angemeldet, weil Ihr Wattmesh-Rechner nicht geantwortet hat. Versuchen Sie es erneut, sobald die Verbindung steht.',
  refused: {
    wrong: 'Das Passwort ist falsch.',
    locked: 'Zu viele Versuche. Versuchen Sie es in fünf Minuten wieder.',
    unset: 'Es ist kein Passwort festgelegt. Der Befehl oben erzeugt eines.',
    failed: 'Die Anmeldung hat nicht geklappt. Versuchen Sie es noch einmal.',
  },
  notEncrypted:
    'Diese Verbindung ist nicht verschlüsselt. Andere in Ihrem Heimnetz könnten diese Seite und Ihr Passwort mitlesen.',
  encrypted: 'Die Verbindung von diesem Gerät ist verschlüsselt.',
  timeZone: 'Zeitzone',
  technical: 'Technische Seiten (Englisch)',
};
