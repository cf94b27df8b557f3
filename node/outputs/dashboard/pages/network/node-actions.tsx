/** The buttons that inject faults into the selected nodes. Each acts on those of them that it fits. */
import { useState } from 'react';
import type { LabNode } from '../../../../daemon/rpc/schema/lab.ts';
import { shellWord } from '../../../../platform/util/shell-word.ts';
import { ActionButton } from '../../app/action.tsx';
import { listOthers, NodeLinks } from '../../app/outage.tsx';
import { useHasToken } from '../../app/token.tsx';
import { Confirm } from '../../forms/controls.tsx';
import { nodes as text } from '../../messages/nodes.ts';
import { type Act, runAction, type Stop } from '../../rpc/actions.ts';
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

export const sharesProcess = (node: LabNode, { nodes }: Testnet): boolean =>
  node.pid !== null && nodes.some((other) => other !== node && other.pid === node.pid);

function fits(verb: Verb, node: LabNode, testnet: Testnet): boolean {
  const runs = node.state !== 'down';
  const hasIt = testnet.activeFaults.some((fault) => fault.kind === verb && fault.nodes.includes(node.name));

  const rules: Record<Verb, boolean> = {
    kill: runs,
    start: !runs,
    pause: runs && !node.paused && !sharesProcess(node, testnet),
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

/** Says why Pause leaves out a selected node, which nothing else shows. */
function chooseHint(verb: Verb, names: readonly string[], testnet: Testnet): string {
  const isShared = testnet.nodes.some((node) => names.includes(node.name) && sharesProcess(node, testnet));
  return verb === 'pause' && isShared ? text.sharesProcess : text.verbs[verb].hint;
}

/** How to bring the nodes back after a verb; undefined if they return by themselves. */
function describeStop(verb: Verb, nodes: readonly string[], dataDir: string | undefined): Stop | undefined {
  if (verb !== 'kill' && verb !== 'pause') return undefined;

  const dirOption = dataDir ? ` --dir ${shellWord(dataDir.replace(/[\\/]nodes[\\/][^\\/]+$/, ''))}` : '';
  return {
    nodes,
    undo: `wattmesh testnet ${verb === 'kill' ? 'start' : 'resume'} ${nodes.join(' ')}${dirOption}`,
  };
}

/** A partition replaces the earlier one, so it names that one's sides too. The largest is the rest, and needs no name. */
function listSets(nodes: string[], { activeFaults }: Testnet): string[][] {
  const earlier = (activeFaults.find(({ kind }) => kind === 'partition')?.sides ?? [])
    .map((side) => side.filter((name) => !nodes.includes(name)))
    .filter((side) => side.length > 0)
    .sort((a, b) => b.length - a.length);
  return [...earlier.slice(1), nodes];
}

export function NodeActions({ testnet, selection }: { testnet: Testnet; selection: Selection }) {
  const [asked, setAsked] = useState<RiskyVerb | null>(null);
  const hasToken = useHasToken();
  const dataDir = useRpc('node_info', {}, { fresh: 'step' }).data?.dataDir;

  const run = (verb: Verb) => {
    const nodes = listTargets(verb, selection.names, testnet);
    if (hasToken) selection.finish();

    const stop = nodes.includes(testnet.self) ? describeStop(verb, nodes, dataDir) : undefined;
    const targets = verb === 'partition' ? { sets: listSets(nodes, testnet) } : { nodes };
    const send = () => call('lab_act', { ...OPTIONS[verb], verb, ...targets });
    void runAction(verb, text.verbs[verb].label, send, stop);
  };

  const drawButton = (verb: Verb) => {
    const targets = listTargets(verb, selection.names, testnet);
    const needsWarning = takesNodeAway(verb) && hasToken && targets.includes(testnet.self);

    return (
      <ActionButton
        key={verb}
        actionId={verb}
        title={chooseHint(verb, selection.names, testnet)}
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
          undo={describeStop(asked, listTargets(asked, selection.names, testnet), dataDir)?.undo}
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
      <NodeLinks label={words.others} nodes={others.slice(0, MAX_OTHERS)} page="network" />
    </Confirm>
  );
}
