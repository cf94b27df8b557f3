/** Italian text of "My home". Model-translated from words-en.ts. */
import type { Words } from './words-en.ts';

export const IT: Words = {
  title: 'La mia casa',
  language: 'Lingua',
  loading: 'Caricamento …',
  unreachable: 'Il suo computer Wattmesh non risponde. I dati mostrati potrebbero non essere aggiornati.',
  failed:
    'Il suo computer Wattmesh non è riuscito a calcolare i dati. Se il problema resta, avvisi chi lo ha installato.',
  applicant: 'Questa casa non fa ancora parte della comunità. I dati appariranno dopo l’ammissione.',
  syncDone: (percent) =>
    `Il suo computer Wattmesh sta scaricando i dati della comunità: ${percent} % completato.`,
  syncLeft: (minutes) => `Tempo rimanente: circa ${minutes} min.`,
  syncCheckpoint:
    'Con un checkpoint della sua comunità può partire prima. Per tutti i dati precedenti si affida allora a chi glielo fornisce.',
  starting: 'Il suo computer Wattmesh si sta avviando. I dati appariranno a breve.',
  simulated: 'Questa è una dimostrazione: l’energia è simulata, in tutto o in parte.',
  nothingYet: 'I primi dati appariranno poco dopo la prima lettura del contatore.',

  tasksTitle: 'Da fare',
  noTasks: 'Non deve fare nulla.',
  tasks: {
    offline:
      'Il computer Wattmesh non è collegato alla comunità, quindi i dati mostrati possono essere errati. Controlli la connessione a Internet. Se funziona, avvisi la comunità.',
    unconfirmed:
      'La comunità non ha confermato gli ultimi dati, che possono ancora cambiare. La corrente non viene staccata. Tenga il computer Wattmesh acceso e connesso e avvisi la comunità.',
    behind:
      'Questi dati non sono aggiornati. Controlli che il computer Wattmesh sia connesso. Se lo è, avvisi la comunità.',
    stranded:
      'Il computer Wattmesh e la comunità hanno dati diversi. Le letture del contatore potrebbero non arrivare, quindi questi dati e la bolletta possono essere errati. La corrente non viene staccata. Tenga acceso il computer e avvisi subito la comunità.',
    meter:
      'Le letture del contatore non arrivano. Controlli alimentazione e Wi-Fi del lettore. Se il problema resta, avvisi la comunità.',
    'meter-count':
      'Il lettore del contatore è acceso, ma il conteggio dell’energia è fermo o non corrisponde alla potenza indicata, quindi la fattura potrebbe essere errata. Avvisi chi lo ha installato.',
    'meter-export':
      'La sua casa sembra immettere energia in rete, ma il lettore del contatore non la conta, quindi non le viene pagata. Avvisi chi lo ha installato.',
    'meter-inputs':
      'Il lettore del contatore misura più linee, ma ne viene contata una sola, quindi la fattura potrebbe essere errata. Chieda a chi lo ha installato di scegliere quelle giuste.',
    'meter-power':
      'Il lettore del contatore conta l’energia, ma la potenza indicata è bloccata. La fattura non dipende da quel valore. Riavvii il lettore. Se l’avviso resta o ritorna, avvisi chi lo ha installato.',
    'meter-rare':
      'Il lettore del contatore è in rete, ma invia il conteggio dell’energia troppo di rado, quindi spesso la sua casa non può fare scambi. Chieda a chi lo ha installato di impostare un invio al minuto. Questo avviso può restare ancora per un giorno.',
    'readings-refused':
      'Le letture del contatore non sono utilizzabili, quindi per ora la sua energia è stimata e non condivisa con la comunità. Avvisi chi ha installato il lettore. Se il problema resta, avvisi la comunità.',
    'readings-late':
      'Il contatore funziona, ma alcune letture sono arrivate alla comunità troppo tardi. La sua energia di quel periodo non viene condivisa; i dati ufficiali del contatore permettono di correggerlo. Tenga il computer Wattmesh acceso e connesso.',
    devices:
      'I dati della batteria o dell’impianto solare non sono leggibili o non corrispondono al contatore. Avvisi chi li ha installati.',
    'battery-silent':
      'La batteria o l’impianto solare non invia i suoi dati, quindi la batteria potrebbe farle risparmiare meno. Controlli che siano accesi e in rete. Se il problema resta, avvisi chi li ha installati.',
    'battery-ignores':
      'La batteria non si è caricata o non ha fornito energia quando richiesto, quindi le fa risparmiare meno. Controlli che sia accesa e in rete. Wattmesh continua a provare. Se il problema dura più di un giorno, avvisi chi l’ha installata.',
    'battery-unsteered':
      'Al momento Wattmesh non può comandare la batteria, che quindi le fa risparmiare meno. Controlli che il lettore del contatore e il computer Wattmesh siano in rete. Se lo sono, avvisi chi ha installato la batteria.',
    disk: 'Il suo computer Wattmesh ha esaurito lo spazio. Ne liberi un po’ e ripartirà da solo.',
    'disk-low':
      'Lo spazio sul suo computer Wattmesh sta per esaurirsi. Ne liberi un po’ al più presto, altrimenti smetterà di scambiare energia per lei.',
    'disk-stalled':
      'Il suo computer Wattmesh non riesce a salvare nulla, perché il disco o la scheda di memoria non risponde. Controlli che sia ben collegato. Se il problema resta, potrebbe essere da sostituire.',
    clock: 'L’orologio del computer Wattmesh è sbagliato. Attivi l’ora automatica.',
    update: 'Il suo computer Wattmesh ha bisogno di un aggiornamento.',
    key: 'La comunità ha una nuova chiave per la sua casa, che il suo computer Wattmesh non sta usando. Senza di essa, le letture e gli scambi si fermano. La corrente non viene staccata. Riavvii il computer Wattmesh. Se il problema resta, avvisi la comunità.',
    'credit-low':
      'Ha quasi raggiunto il limite di credito. Paghi il dovuto o chieda alla comunità un limite più alto.',
    'credit-exhausted':
      'Ha raggiunto il limite di credito. La corrente non viene staccata. Paghi il dovuto o chieda alla comunità un limite più alto.',
    suspended:
      'La comunità ha sospeso per ora i suoi scambi. La corrente non viene staccata. Ne chieda il motivo.',
    expulsion: 'La comunità sta per porre fine alla sua adesione. La contatti subito se vuole opporsi.',
    ended: 'La sua adesione è terminata. Lasci acceso il computer Wattmesh fino all’ultima fattura.',
    members:
      'Alcuni membri della sua comunità richiedono attenzione. Per sapere chi e perché, apra «Pagine tecniche» sul computer Wattmesh, oppure vi esegua questo comando: wattmesh status',
  },
  payInvoice: 'Paghi l’ultima fattura, se non l’ha già fatto e non ha l’addebito diretto.',

  saved: (month) => `Risparmio di ${month}`,
  lost: (month) => `Spesa in più di ${month}`,
  period: (from, until) => `Periodo: ${from} – ${until}.`,
  alone: { cost: 'Costo ai prezzi di rete', income: 'Ricavo ai prezzi di rete' },
  together: { cost: 'Costo con la comunità', income: 'Ricavo con la comunità' },
  provisional: 'Non ancora definitivo.',
  comparison:
    'Confronta ciò che è passato dal contatore con le stesse quantità alla tariffa standard. Quote e prezzi concordati in fattura possono cambiarlo.',
  final: 'Definitivo, secondo il conguaglio del mese.',
  notes: 'Come si calcola',
  run: {
    saved: 'Risparmio in questa simulazione',
    lost: 'Perdita in questa simulazione',
    baseline: 'Rispetto alla stessa casa senza comunità.',
    basis:
      'La casa senza comunità è simulata. Conta anche l’energia rimasta in batteria, auto o scaldabagno.',
    lossCauses:
      'Succede se i contributi hanno superato il guadagno della condivisione e i rimborsi, o se l’energia concordata in anticipo era diversa da quella misurata dal contatore.',
  },
  lossCauses:
    'Su pochi giorni può succedere: i contributi sono addebitati prima di premi e rimborsi, e l’energia concordata in anticipo può differire da quella misurata dal contatore.',
  estimates:
    'Alcune letture del contatore mancavano o sono arrivate tardi. La sua energia di quel periodo non è stata condivisa con la comunità, e quella letta in ritardo costa il prezzo più alto di quel periodo. Solo i dati ufficiali del contatore riportano in fattura il prezzo di ciascuna ora.',
  'settled-elsewhere': 'Questo mese è stato conguagliato. Il risparmio definitivo è in fattura.',
  'no-readings':
    'Per questo mese non ci sono ancora letture del contatore, quindi risparmio ed energia non sono noti.',
  'no-tariff': 'Il risparmio non è noto, perché al computer Wattmesh manca una tariffa precedente.',

  owe: 'Quanto devo',
  credit: 'Il mio credito',
  account: 'Il mio conto',
  open: { cost: 'Ancora da pagare sulle fatture', income: 'A suo credito dalle fatture' },
  sinceInvoice: { cost: 'Costo dall’ultima fattura', income: 'Ricavo dall’ultima fattura' },
  running: { cost: 'Costo finora, meno i pagamenti', income: 'A suo credito finora' },
  paymentsLag: 'Un pagamento potrebbe comparire qui solo con la prossima fattura.',
  notABill: 'L’importo in corso non è una fattura. Paghi solo quanto indicato in fattura.',
  runningNote:
    'L’importo in corso comprende tutta la sua energia, anche quella fatturata da un suo fornitore. A differenza del risparmio, include anche le ultime ore e l’energia comprata o venduta in anticipo.',

  energy: (month) => `La mia energia di ${month}`,
  sun: 'Dai miei pannelli solari',
  neighbours: 'Dai vicini',
  grid: 'Dalla rete',
  toNeighbours: 'Ceduta ai vicini',
  toGrid: 'Immessa in rete',
  sunNote: 'L’energia solare conta qui se l’ha usata o accumulata in casa.',
  sunPrivate:
    'L’energia solare usata in casa è un dato privato. Per vederla, apra il link mostrato da questo comando:',
  sunUnmeasured:
    'L’energia solare usata in casa non è mostrata: il contatore non la vede e l’impianto non l’ha comunicata per questo periodo.',

  hours: 'Le ore migliori per consumare',
  cheapest: (price) => `Circa ${price} al kWh. Un buon momento per la lavatrice o la lavastoviglie.`,
  dearest: (price) => `Il più alto è di circa ${price} al kWh.`,
  flat: (price) => `A qualsiasi ora: circa ${price} al kWh tutto il giorno.`,
  forecast:
    'Prezzi previsti per le prossime 24 ore. La sua energia solare in eccesso conta al prezzo che otterrebbe vendendola.',
  privatePrices:
    'Questi prezzi derivano dal suo contratto di fornitura, quindi compaiono solo dopo l’accesso. Questo comando lo attiva:',
  noPrices: 'Al momento non c’è una previsione dei prezzi.',

  invoices: 'Le mie fatture',
  noInvoices: 'Nessun mese si è ancora concluso.',
  invoiced: { cost: 'Fatturato', income: 'Accreditato' },
  noInvoice: 'Nessuna fattura registrata qui',
  monthSaved: (amount) => `risparmio di ${amount}`,
  monthLost: (amount) => `${amount} in più`,
  notFinal: 'non definitivo',
  seeInvoice: 'risparmio: vedi fattura',
  invoicesNote: 'Le fatture vere e proprie le invia la sua comunità.',

  password: 'Password',
  passwordHint: 'L’ha ricevuta quando questa pagina è stata attivata, con il comando:',
  locked:
    'Questa pagina è privata. Esegua questo comando sul computer su cui gira Wattmesh e apra il link che compare:',
  folder: 'CARTELLA',
  logIn: 'Accedi',
  linkRefused:
    'Il link non ha funzionato. È errato, già usato o scaduto, oppure nel frattempo il suo computer Wattmesh è stato riavviato.',
  loginEnded:
    'La sessione è terminata perché il suo computer Wattmesh è stato riavviato o ha una nuova password. Acceda di nuovo.',
  keyStays: 'La sessione è ancora aperta, quindi non serve un link.',
  logOut: 'Esci',
  stillLoggedIn:
    'La sessione è ancora aperta, perché il suo computer Wattmesh non ha risposto. Riprovi quando è di nuovo in rete.',
  refused: {
    wrong: 'La password è sbagliata.',
    locked: 'Troppi tentativi. Riprovi tra cinque minuti.',
    unset: 'Non è impostata alcuna password. Il comando qui sopra ne crea una.',
    failed: 'L’accesso non è riuscito. Riprovi.',
  },
  notEncrypted:
    'Questa connessione non è cifrata. Altri nella sua rete di casa potrebbero leggere questa pagina e la password.',
  encrypted: 'La connessione da questo dispositivo è cifrata.',
  timeZone: 'Fuso orario',
  technical: 'Pagine tecniche (in inglese)',
};
