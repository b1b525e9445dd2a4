import { expect, it } from 'vitest';
import { missing } from '../support/prerequisites.ts';
import { NEWEST_NODE, Project } from '../support/project.ts';
import { CHECKOUT } from '../support/tarballs.ts';

const project = new Project('module', NEWEST_NODE);

it.skipIf(missing('newest-node'))("the checker's tests pass on the newest Node", async () => {
  const output = await project.run(
    `npm test --prefix '${CHECKOUT}' -- --project integration-slow checker/`,
  );
  expect(output).toMatch(/Tests +\d+ passed/);
});
