// The shared worker that reads the event streams for all tabs.
import { addReader } from './stream-hub.ts';

addEventListener('connect', (event) => {
  // The DOM's types lack the events of a shared worker.
  for (const tab of (event as MessageEvent).ports)
    tab.onmessage = ({ data, ports: [reader] }) => reader && addReader(data, reader);
});
