/** The buttons that inject faults into the selected nodes. Each acts on those of them that it fits. */
import { useState } from 'react';
import type { LabNode } from '../../../../daemon/rpc/schema/lab.ts';
import { shellWord } from '../../../../platform/util/shell-word.ts';
import { ActionButton } from '../../app/action.tsx';
import { listOthers } from '../../app/outage.tsx';
import { useHasToken } from '../../app/token.tsx';
import { Confirm } from '../../forms/controls.tsx';
import { nodes as text } from '../../messages/nodes.ts';
import { type Act, runAction } from '../../rpc/actions.ts';
import { call } from '../../rpc/client.ts';
import { useRpc } from '../../rpc/queries.ts';
import type { Testnet } from '../../rpc/testnet.ts';
import type { Selection } from './selection.ts';

type Verb = keyof typeof text.verbs;
type RiskyVerb = 'kill' | 'pause' | 'corrupt';

const VERBS = Object.keys(text.verbs) as Verb[];
const OPTIONS: Partial<Record<Verb, Partial<Act>>> = {
  slow: { delayMs: 300, jitterMs: 50 },
  skew: { offsetMs: 14_000 },
};
const MAX_OTHERS = 4;

const takesNodeAway = (verb: Verb): verb is RiskyVerb =>
  verb === 'kill' || verb === 'pause' || verb === 'corrupt';

function fits(verb: Verb, node: LabNode, { nodes, activeFaults }: Testnet): boolean {
  const runs = node.state !== 'down';
  const hasIt = activeFaults.some((fault) => fault.kind === verb && fault.nodes.includes(node.name));
  const sharesProcess = nodes.some((other) => other !== node && other.pid === node.pid);

  const rules: Record<Verb, boolean> = {
    kill: runs,
    start: !runs,
    pause: runs && !node.paused && !sharesProcess,
    resume: node.paused,
    partition: true,
    slow: !hasIt,
    skew: runs && !hasIt,
    corrupt: !node.paused,
  };
  return rules[verb];
}

function listTargets(verb: Verb, names: readonly string[], testnet: Testnet): string[] {
  const targets = testnet.nodes.filter((node) => names.includes(node.name) && fits(verb, node, testnet));

  // A partition needs two sides.
  if (verb === 'partition' && targets.length === testnet.nodes.length) return [];
  return targets.map(({ name }) => name);
}

/** The command that brings the page's own node back after a verb; undefined if none is needed. */
function buildUndoCommand(verb: Verb, self: string, dataDir: string | undefined): string | undefined {
  if (verb !== 'kill' && verb !== 'pause') return undefined;

  const dirOption = dataDir ? ` --dir ${shellWord(dataDir.replace(/[\\/]nodes[\\/][^\\/]+$/, ''))}` : '';
  return `wattmesh testnet ${verb === 'kill' ? 'start' : 'resume'} ${self}${dirOption}`;
}

export function NodeActions({ testnet, selection }: { testnet: Testnet; selection: Selection }) {
  const [asked, setAsked] = useState<RiskyVerb | null>(null);
  const hasToken = useHasToken();
  const dataDir = useRpc('node_info', {}, { fresh: 'step' }).data?.dataDir;

  const run = (verb: Verb) => {
    const nodes = listTargets(verb, selection.names, testnet);
    if (hasToken) selection.finish();

    const undo = nodes.includes(testnet.self) ? buildUndoCommand(verb, testnet.self, dataDir) : undefined;
    const send = () => call('lab_act', { ...OPTIONS[verb], verb, nodes });
    void runAction(verb, text.verbs[verb].label, send, undo);
  };

  const drawButton = (verb: Verb) => {
    const targets = listTargets(verb, selection.names, testnet);
    const needsWarning = takesNodeAway(verb) && hasToken && targets.includes(testnet.self);

    return (
      <ActionButton
        key={verb}
        actionId={verb}
        title={text.verbs[verb].hint}
        isAvailable={targets.length > 0}
        onClick={() => (needsWarning ? setAsked(verb) : run(verb))}
      >
        {text.verbs[verb].label}
        {selection.names.length > 1 && targets.length > 0 && <small> {targets.length}</small>}
      </ActionButton>
    );
  };

  return (
    <div className="node-actions">
      {VERBS.filter((verb) => testnet.verbs.includes(verb)).map(drawButton)}
      {asked !== null && (
        <OwnNodeWarning
          verb={asked}
          undo={buildUndoCommand(asked, testnet.self, dataDir)}
          testnet={testnet}
          targets={listTargets(asked, selection.names, testnet)}
          onClose={(isConfirmed) => {
            setAsked(null);
            if (isConfirmed) run(asked);
          }}
        />
      )}
    </div>
  );
}

interface WarningProps {
  verb: RiskyVerb;
  undo: string | undefined;
  testnet: Testnet;
  targets: readonly string[];
  onClose(isConfirmed: boolean): void;
}

/** Asks before an action takes away the node that serves the page. */
function OwnNodeWarning({ verb, undo, testnet, targets, onClose }: WarningProps) {
  const words = text.ownNode;
  const others = listOthers(testnet).filter(({ name }) => !targets.includes(name));

  return (
    <Confirm
      title={words.title(testnet.self)}
      action={words.confirm(text.verbs[verb].label)}
      onClose={onClose}
    >
      <p>{words[verb]}</p>
      {undo !== undefined && <pre>{undo}</pre>}
      {others.length > 0 && (
        <p>
          {words.others}
          {others.slice(0, MAX_OTHERS).map(({ name, url }) => (
            <span key={name}>
              {' '}
              <a href={`${url}/network`}>{name}</a>
            </span>
          ))}
        </p>
      )}
    </Confirm>
  );
}
