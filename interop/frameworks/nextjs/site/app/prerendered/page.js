import { readFileSync } from 'node:fs';

/** The file exists only during the build. */
export default function Prerendered() {
  return <p>{readFileSync(process.env.CONTENT, 'utf8')}</p>;
}
