import { parseArgs } from 'node:util';
import { SCENARIOS } from './script.ts';
import { simulatedServer } from './serve.ts';

/** Shows the built console with a simulated cluster: `pnpm demo --size 300 --scenario lost`. */
const { values } = parseArgs({
  options: {
    size: { type: 'string', default: '30' },
    scenario: { type: 'string', default: 'trouble' },
    port: { type: 'string', default: '4050' },
  },
});
const scenario = SCENARIOS.find((one) => one === values.scenario) ?? 'trouble';
const app = await simulatedServer({ size: Number(values.size), scenario });
console.log(`${await app.listen({ port: Number(values.port), host: '127.0.0.1' })}/ui/`);
