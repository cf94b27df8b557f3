/** Beside the peer graph: the node that was selected last, and the actions on all that are selected. */
import { Link } from 'wouter';
import { listNames } from '../../../../platform/util/list-names.ts';
import { listOthers } from '../../app/outage.tsx';
import { count } from '../../format.ts';
import { nodes as text } from '../../messages/nodes.ts';
import { messages } from '../../messages.ts';
import type { Testnet } from '../../rpc/testnet.ts';
import { type Graph, listPeers } from './graph.ts';
import { NodeState } from './marks.tsx';
import { NodeActions, sharesProcess } from './node-actions.tsx';
import type { Selection } from './selection.ts';
import { TipLink } from './testnet-nodes.tsx';

const words = messages.network;
const MAX_SELECTED_NAMES = 4;

interface NodePanelProps {
  testnet: Testnet;
  graph: Graph;
  selection: Selection;
}

export function NodePanel({ testnet, graph, selection }: NodePanelProps) {
  const { names } = selection;
  const last = names.at(-1);
  const canAct = testnet.verbs.length > 0;

  return (
    <section className="node-panel" aria-label={text.selection}>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls must be reachable by keyboard */}
      <section className="node-facts" aria-label={last ?? text.noSelection} tabIndex={0}>
        {last === undefined ? (
          <>
            <h3>{text.noSelection}</h3>
            <p className="quiet">
              {text.clickOne} {canAct && text.clickMore}
            </p>
          </>
        ) : (
          <NodeFacts testnet={testnet} graph={graph} name={last} />
        )}
      </section>
      <p className="selected">
        <span aria-live="polite" title={names.join(', ')}>
          {last !== undefined && text.selected(names.length, listNames(names, MAX_SELECTED_NAMES))}
        </span>
        <button
          type="button"
          className="link"
          aria-disabled={last === undefined}
          onClick={() => selection.replace([])}
        >
          {text.clear}
        </button>
      </p>
      {canAct && <NodeActions testnet={testnet} selection={selection} />}
    </section>
  );
}

function NodeFacts({ testnet, graph, name }: { testnet: Testnet; graph: Graph; name: string }) {
  const node = testnet.nodes.find((each) => each.name === name);
  const peers = listPeers(graph, name);
  // A node that does not answer may have links that nobody reports.
  const noPeers = node?.state === 'silent' ? '–' : text.none;
  const peerRow = (
    <>
      <dt>{words.peersShort}</dt>
      <dd>{peers.length === 0 ? noPeers : `${peers.length}: ${peers.join(', ')}`}</dd>
    </>
  );

  if (node === undefined) {
    return (
      <>
        <h3>{name}</h3>
        <p className="quiet">{text.guest}</p>
        <dl>{peerRow}</dl>
      </>
    );
  }

  const faults = testnet.activeFaults.filter(({ nodes }) => nodes.includes(name));
  const findings = testnet.findings.filter(({ nodes }) => nodes.includes(name));
  const problems = [
    ...faults.map(({ kind }) => text.faultKinds[kind]),
    ...findings.map(({ kind }) => text.findingKinds[kind]),
  ];
  const isLinked = listOthers(testnet).includes(node);

  return (
    <>
      <h3>
        <span>
          {name}{' '}
          {node.member !== null && (
            <small>
              <Link href={`/member?id=${node.member}`}>{node.member}</Link>
            </small>
          )}
        </span>{' '}
        <NodeState network={testnet} node={node} />
      </h3>
      <p>
        {isLinked && <a href={`${node.url}/network`}>{text.openDashboard(name)}</a>}
        {name === testnet.self && text.servesPage}
      </p>
      {testnet.verbs.includes('pause') && sharesProcess(node, testnet) && (
        <p className="quiet">{text.sharesProcess}</p>
      )}
      <dl>
        <dt>{words.roles}</dt>
        <dd>{node.roles.join(', ') || text.none}</dd>
        <dt>{words.build}</dt>
        <dd>{node.build ?? '–'}</dd>
        <dt>{words.tip}</dt>
        <dd>
          {node.height !== null && `${count(node.height)} `}
          <TipLink testnet={testnet} node={node} />
        </dd>
        <dt>{text.faults}</dt>
        <dd>{problems.join(', ') || text.none}</dd>
        {peerRow}
      </dl>
    </>
  );
}
