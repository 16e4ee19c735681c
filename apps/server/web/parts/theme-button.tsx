import type { JSX } from 'preact';
import { switchTheme, theme } from '../theme.ts';
import { Icon } from './icon.tsx';

/** Switches between light and dark. */
export function ThemeButton(): JSX.Element {
  return (
    <button
      type="button"
      class="button square"
      onClick={switchTheme}
      aria-label={theme.value === 'dark' ? 'Use light colours' : 'Use dark colours'}
    >
      <Icon name="theme" />
    </button>
  );
}
