import type { JSX } from 'preact';
import type { ClusterView } from '../../src/contract/schema/cluster.ts';
import { sourceWords } from '../../src/verdicts/ring-words.ts';

/** The settings that the verdict rests on, each with its source. */
export function Settings({ ring }: Pick<ClusterView, 'ring'>): JSX.Element | null {
  const { settings, product } = ring;
  if (settings === undefined) return null;
  return (
    <section class="card settings">
      <div class="card-head">
        <h2>How this ring is judged</h2>
        {product !== undefined && <span class="small mute">as {product} uses it</span>}
      </div>
      <dl class="pad">
        {settings.map((setting) => (
          <div key={setting.name} data-source={setting.source}>
            <dt>{setting.name}</dt>
            <dd class="mono">{setting.value}</dd>
            <dd class="source">{withFlags(sourceWords(setting, product))}</dd>
          </div>
        ))}
      </dl>
    </section>
  );
}

/** The sentence that names what an answer assumes. */
export function Assumed({ text }: { readonly text: string | undefined }): JSX.Element | null {
  return text === undefined ? null : <p class="safe assumed">{withFlags(text)}</p>;
}

/** Keeps each flag on one line: a browser would break it after its dash. */
export function withFlags(text: string): readonly (string | JSX.Element)[] {
  return text.split(/(?<= )(-[\w.-]*\w)/).map((part, at) =>
    at % 2 === 0 ? (
      part
    ) : (
      <span key={part} class="flag">
        {part}
      </span>
    ),
  );
}
