import type { KeptEvent } from '../checks/findings.ts';
import { jsonText, seconds } from '../format.ts';

/** An event in one line of text. */
export function eventText({ event, wrong }: KeptEvent): string {
  const at = seconds(event.atMs).padStart(9);
  const falsely = wrong ? ' (wrongly)' : '';
  switch (event.type) {
    case 'note':
      return `${at}  == ${event.text}`;
    case 'log':
      return `${at}  ${event.node}: ${event.level} ${event.message} ${jsonText(event.fields)}`;
    case 'node':
      return `${at}  ${event.node} ${event.what}${event.reason === undefined ? '' : `: ${event.reason}`}`;
    case 'suspected':
      return `${at}  ${event.node}: ${event.member} is suspect${falsely}, says ${event.by}`;
    case 'confirmed':
      return `${at}  ${event.node}: ${event.member} is suspect, says ${event.by} too`;
    case 'rejoined':
      return `${at}  ${event.node}: joined ${event.reached} addresses that were no members`;
    case 'refuted':
      return `${at}  ${event.node}: ${event.member} refuted a suspicion`;
    case 'left':
      return `${at}  ${event.node}: ${event.member} has left`;
    default: {
      const how =
        event.by === undefined ? `suspect for ${seconds(event.suspectMs)}` : `says ${event.by}`;
      return `${at}  ${event.node}: ${event.member} is dead${falsely}, ${how}`;
    }
  }
}
