import type { ComponentChildren, JSX } from 'preact';

/** A view that has nothing to show, with the reason. */
export function Empty({
  title,
  children,
}: {
  readonly title: ComponentChildren;
  readonly children: ComponentChildren;
}): JSX.Element {
  return (
    <section class="card empty breakable">
      <h1 class="sub">{title}</h1>
      <p class="small mute">{children}</p>
    </section>
  );
}
