import { render } from 'preact';
import { followAddress } from './address.ts';
import { App } from './app.tsx';
import { guardDraft } from './data/draft.ts';
import { follow } from './data/live.ts';
import { followTasks } from './data/tasks.ts';
import { followValues } from './data/values.ts';
import './style/index.css';
import { applyTheme } from './theme.ts';
import { ServicePage } from './views/service.tsx';

applyTheme();
if (document.documentElement.hasAttribute('data-service')) render(<ServicePage />, document.body);
else {
  followAddress();
  follow();
  followTasks();
  followValues();
  guardDraft();
  render(<App />, document.body);
}
