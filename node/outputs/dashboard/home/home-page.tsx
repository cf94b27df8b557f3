/** "My home": a household's overview in everyday language. */
import { useEffect, useState, useSyncExternalStore } from 'react';
import type { HomeDocument, HomeSync } from '../../../daemon/rpc/home/document.ts';
import { forgetReadKey, hasReadKey, hasRefusedLink, onSecret } from '../rpc/read-key.ts';
import { readStored, store } from '../storage.ts';
import { Card } from './card.tsx';
import { post, useHome } from './client.ts';
import { EnergyCard, HoursCard } from './energy-cards.tsx';
import { type HomeLocale, homeLocaleOf, LANGUAGES, type Language, languageOf } from './locale.ts';
import { LoginForm } from './login-form.tsx';
import { InvoicesCard, OweCard, RunSavingCard, SavingCard } from './money-cards.tsx';

const LANGUAGE_KEY = 'wattmesh-language';

function Tasks({ voice, texts }: { voice: HomeLocale; texts: readonly string[] }) {
  return (
    <Card title={voice.words.tasksTitle}>
      {texts.length === 0 && <p>{voice.words.noTasks}</p>}
      {texts.map((text) => (
        <p key={text} className="banner">
          {text}
        </p>
      ))}
    </Card>
  );
}

function SyncCard({ voice: { words }, sync }: { voice: HomeLocale; sync: HomeSync }) {
  return (
    <p className="card">
      {words.syncDone(sync.percentDone)} {words.syncLeft(sync.minutesLeft)}{' '}
      {sync.isLong && words.syncCheckpoint}
    </p>
  );
}

/** Tasks come first if there are any, and otherwise last. */
function Cards({ voice, home }: { voice: HomeLocale; home: HomeDocument }) {
  // Figures and tasks would be those of the past block that the node has reached.
  if (home.sync !== undefined) return <SyncCard voice={voice} sync={home.sync} />;

  const { words } = voice;
  const { figures } = home;
  const taskTexts = home.tasks.map((task) => words.tasks[task]);
  if (typeof figures === 'string') {
    return (
      <div className="cards">
        {taskTexts.length > 0 && <Tasks voice={voice} texts={taskTexts} />}
        {!home.tasks.includes('key') && <p className="card">{words[figures]}</p>}
      </div>
    );
  }

  const { run, months, energy, account } = figures;
  const [latest] = months;
  const isOpen = account.openNanoEur !== null && voice.cents(account.openNanoEur) > 0;
  const texts = [...taskTexts, ...(isOpen ? [words.payInvoice] : [])];
  const tasks = <Tasks voice={voice} texts={texts} />;
  return (
    <>
      {home.isSimulated && <p className="note">{words.simulated}</p>}
      <div className="cards">
        {texts.length > 0 && tasks}
        {run && <RunSavingCard voice={voice} run={run} />}
        {!run && latest && <SavingCard voice={voice} month={latest} />}
        {!run && !latest && <p className="card">{words.nothingYet}</p>}
        {(energy !== null || account.openNanoEur !== null || account.notInvoicedNanoEur !== '0') && (
          <OweCard voice={voice} account={account} />
        )}
        {latest && energy && <EnergyCard voice={voice} month={latest} energy={energy} />}
        {!run && <HoursCard voice={voice} prices={home.prices} />}
        {!run && <InvoicesCard voice={voice} months={months} />}
        {!run && texts.length === 0 && tasks}
      </div>
    </>
  );
}

function LanguageChoice({ language, onChange }: { language: Language; onChange: (next: Language) => void }) {
  return (
    <select
      aria-label={LANGUAGES[language].words.language}
      value={language}
      onChange={({ target }) => {
        store('localStorage', LANGUAGE_KEY, target.value);
        onChange(languageOf([target.value]));
      }}
    >
      {Object.entries(LANGUAGES).map(([code, { name }]) => (
        <option key={code} value={code} lang={code}>
          {name}
        </option>
      ))}
    </select>
  );
}

/** Only the node can end a login, so a failure is shown beside the button. */
function LogOut({ words, onAnswer }: { words: HomeLocale['words']; onAnswer: () => Promise<void> }) {
  const [hasFailed, setHasFailed] = useState(false);
  const logOut = async () => {
    setHasFailed((await post('/logout', {})) !== null);
    await onAnswer();
  };

  return (
    <>
      {hasFailed && (
        <p className="banner" role="alert">
          {words.stillLoggedIn}
        </p>
      )}
      <button type="button" onClick={() => void logOut()}>
        {words.logOut}
      </button>
    </>
  );
}

export function HomePage() {
  const [language, setLanguage] = useState(() =>
    languageOf([readStored('localStorage', LANGUAGE_KEY) ?? '', ...navigator.languages]),
  );
  const [{ status, home, hasLoginEnded }, reload] = useHome();
  const hasKey = useSyncExternalStore(onSecret, hasReadKey, hasReadKey);
  const isLinkRefused = useSyncExternalStore(onSecret, hasRefusedLink, hasRefusedLink);
  const { words } = LANGUAGES[language];
  useEffect(() => {
    document.documentElement.lang = language;
    document.title = `${words.title} · Wattmesh`;
  }, [language, words]);
  const needsLogin = status === 'login' || home?.isLoggedIn === true;
  return (
    <>
      <main>
        <header>
          <h1>{words.title}</h1>
          <LanguageChoice language={language} onChange={setLanguage} />
        </header>
        {isLinkRefused && (
          <p className="banner" role="alert">
            {words.linkRefused} {hasKey && words.keyStays}
          </p>
        )}
        {status === 'loading' && <p>{words.loading}</p>}
        {(status === 'unreachable' || status === 'failed') && (
          <p className="banner" role="alert">
            {words[status]}
          </p>
        )}
        {status === 'login' && hasLoginEnded && <p className="banner">{words.loginEnded}</p>}
        {status === 'login' && <LoginForm words={words} onLogin={reload} />}
        {status === 'locked' && (
          <p className="card">
            {words.locked} <code>wattmesh status --data-dir {words.folder}</code>
          </p>
        )}
        {home !== null && <Cards voice={homeLocaleOf(language, home)} home={home} />}
      </main>
      <footer>
        {home !== null && (
          <p className="note">
            {words.timeZone}: {home.timeZone}
          </p>
        )}
        {needsLogin && (
          <p className="note">{location.protocol === 'https:' ? words.encrypted : words.notEncrypted}</p>
        )}
        {home?.isLoggedIn === true && <LogOut words={words} onAnswer={reload} />}
        {hasKey && (
          <button type="button" onClick={forgetReadKey}>
            {words.logOut}
          </button>
        )}
        {!needsLogin && status !== 'loading' && status !== 'locked' && <a href="/live">{words.technical}</a>}
      </footer>
    </>
  );
}
