import { componentsOfTarget } from './components.ts';
import type { Settings } from './facts.ts';
import { ProductSettings } from './settings.ts';

/** The configurations of a product's components. A running one shows every setting, but only the flags of its own process. */
export class ProductSources {
  /** For what all components share: a distributor's, if there is one. */
  readonly main: ProductSettings;
  /** Whether the components are known to run in separate processes. */
  readonly isSplit: boolean;
  readonly #all: readonly { settings: ProductSettings; components: readonly string[] }[];

  /** Of two for the same component, the later one wins. */
  constructor(given: readonly ProductSettings[]) {
    this.#all = given
      .map((settings) => ({ settings, components: componentsOf(settings) }))
      .reverse();
    this.main = this.of(['distributor']) ?? given.at(-1) ?? new ProductSettings({});
    const components = componentsOf(this.main);
    this.isSplit = components.length > 0 && !components.includes('all');
  }

  /** That of the first of some components that has one; else a single binary's, or a file that names no target. */
  of(components: readonly string[]): ProductSettings | undefined {
    const [own] = [...components, 'all'].flatMap((component) => this.own(component) ?? []);
    return own ?? this.#all.find((one) => one.components.length === 0)?.settings;
  }

  /** The configuration that names a component as its target. */
  own(component: string): ProductSettings | undefined {
    return this.#all.find(({ components }) => components.includes(component))?.settings;
  }

  /** Reads each setting from the component that its place names. */
  get settings(): Settings {
    const at = (component = 'distributor'): ProductSettings => this.own(component) ?? this.main;
    return {
      text: (place) => at(place.component).text(place),
      bool: (place) => at(place.component).bool(place),
      durationMs: (place) => at(place.component).durationMs(place),
      below: (place) => at(place.component).below(place),
      has: this.main.has,
    };
  }
}

/** A file whose target is a variable is shared by the components. */
function componentsOf(settings: ProductSettings): readonly string[] {
  return [...settings.below({ yaml: 'target' }).values()]
    .flatMap((targets) => targets.split(','))
    .map((target) => target.trim())
    .filter((target) => /^[a-z-]+$/.test(target))
    .flatMap(componentsOfTarget);
}
