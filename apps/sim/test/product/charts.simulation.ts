import { expect, test } from 'vitest';
import { readScenario, runScenario } from '../../src/index.ts';
import { workloadsIn } from '../../src/scenario/product/manifests.ts';
import { productWorkloads } from '../../src/scenario/product/product-workloads.ts';
import { renderedDeployment } from '../../src/studies/init/rendered.ts';
import { scenarioText } from '../../src/studies/init/scenario-text.ts';
import { CHARTS, rendered } from './charts.ts';

test.each(Object.keys(CHARTS))(
  'the scenario that init writes for %s blames no healthy cluster',
  async (name) => {
    const { product, workloads } = productWorkloads(workloadsIn(rendered(CHARTS[name])), undefined);
    const yaml = scenarioText(renderedDeployment(product, workloads, undefined));
    const { verdicts, undecided } = await runScenario(readScenario(name, yaml));
    expect(verdicts).toHaveLength(8);
    expect([...undecided, ...verdicts.filter(({ held }) => !held)]).toEqual([]);
  },
);
