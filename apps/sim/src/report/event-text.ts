import type { KeptEvent } from '../checks/findings.ts';
import { jsonText, seconds } from '../format.ts';

/** What happened at a node, without the time and the node's name. */
export function eventText({ event, wrong }: KeptEvent): string {
  const falsely = wrong ? ', although it is up and reachable' : '';
  switch (event.type) {
    case 'note':
      return event.text;
    case 'log':
      return `${event.message} ${jsonText(event.fields)}`.replace(/ \{\}$/, '');
    case 'node':
      return `${event.what}${event.reason === undefined ? '' : `: ${event.reason}`}`;
    case 'suspected':
      return `${event.member} is suspected by ${event.by}${falsely}`;
    case 'confirmed':
      return `${event.by} confirms the suspicion of ${event.member}`;
    case 'rejoined':
      return `rejoined through ${event.reached} addresses`;
    case 'refuted':
      return `${event.member} refuted a suspicion`;
    case 'left':
      return `${event.member} left`;
    default: {
      const how =
        event.by === undefined
          ? `after ${seconds(event.suspectMs)} of suspicion`
          : `by ${event.by}`;
      return `${event.member} is declared dead ${how}${falsely}`;
    }
  }
}
