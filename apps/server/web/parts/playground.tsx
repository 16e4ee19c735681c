import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { PlaygroundNode } from '../../src/http/playground.ts';
import { ROOT } from '../root.ts';

const PATH = `${ROOT}ui/playground`;
/** Only the local cluster of `ml-server dev` can be played with. Its server says so in the document. */
const isPlayground = document.documentElement.hasAttribute('data-playground');

/** A button that kills one of the other nodes and brings it back, so that one can see what the console makes of it. */
export function Playground({ self }: { readonly self: string }): JSX.Element | null {
  const [nodes, set] = useState<readonly PlaygroundNode[]>([]);
  const [isBusy, work] = useState(false);
  const ask = async (init?: RequestInit): Promise<void> => {
    const response = await fetch(PATH, init);
    if (response.ok) set(await response.json());
  };
  useEffect(() => {
    if (isPlayground) void ask().catch(() => undefined);
  }, []);
  const node = nodes.findLast(({ name }) => name !== self);
  if (node === undefined) return null;
  const { name, isRunning } = node;
  const turn = async (): Promise<void> => {
    work(true);
    const body = new URLSearchParams({ [isRunning ? 'kill' : 'revive']: name });
    await ask({ method: 'POST', body }).catch(() => undefined);
    work(false);
  };
  return (
    <section class="card pad row spread wrap playground" aria-label="Try it">
      <p class="small mute">
        <b>This cluster is yours to play with.</b>{' '}
        {isRunning
          ? `Kill ${name} and watch how the others notice.`
          : `${name} is dead. The others notice within five seconds; in a cluster of Grafana products it takes half a minute.`}
      </p>
      <button type="button" class="button" disabled={isBusy} onClick={() => void turn()}>
        {isRunning ? 'Kill' : 'Revive'} {name}
      </button>
    </section>
  );
}
