import type { JSX } from 'preact';
import type { Tone } from '../model/condition.ts';

const line = {
  fill: 'none',
  stroke: 'currentColor',
  'stroke-width': 1.7,
  'stroke-linecap': 'round',
} as const;

/** Each state has a shape of its own, so that none depends on colour alone. */
const SHAPES = {
  bad: (
    <>
      <path d="M8 1.6 15 14H1z" fill="currentColor" />
      <path d="M8 6v3.6M8 11.4v.8" {...line} stroke="var(--card)" />
    </>
  ),
  warn: <path d="M8 1.2 14.8 8 8 14.8 1.2 8z" {...line} stroke-linejoin="round" />,
  ok: <circle cx="8" cy="8" r="4" fill="currentColor" />,
  move: <circle cx="8" cy="8" r="5" {...line} stroke-dasharray="3 2.2" />,
  check: <path d="m3 8.5 3.4 3.4L13 4.8" {...line} stroke-width={2} stroke-linejoin="round" />,
  plus: <path d="M8 3v10M3 8h10" {...line} />,
  minus: <path d="M3 8h10" {...line} />,
  cross: <path d="m4 4 8 8M12 4l-8 8" {...line} />,
  before: <path d="m10 3-5 5 5 5" {...line} />,
  next: <path d="m6 3 5 5-5 5" {...line} />,
  find: (
    <>
      <circle cx="7" cy="7" r="4.5" {...line} />
      <path d="m10.5 10.5 3.5 3.5" {...line} />
    </>
  ),
  theme: (
    <>
      <circle cx="8" cy="8" r="6" {...line} />
      <path d="M8 2a6 6 0 0 1 0 12z" fill="currentColor" />
    </>
  ),
  logo: (
    <>
      <path d="M9.6 1.2a7 7 0 1 1-3.2 0M9.2 4.2a4 4 0 1 1-2.4 0" {...line} />
      <circle cx="8" cy="8" r="1.2" fill="currentColor" />
    </>
  ),
} as const;

export type IconName = keyof typeof SHAPES;
export type IconColour = Tone | 'mute';

/** A small sign beside words that say the same. */
export function Icon({
  name,
  colour,
}: {
  readonly name: IconName;
  readonly colour?: IconColour | undefined;
}): JSX.Element {
  return (
    <svg class="icon" data-tone={colour} viewBox="0 0 16 16" aria-hidden="true">
      {SHAPES[name]}
    </svg>
  );
}
