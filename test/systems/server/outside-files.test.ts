// @module-tag conformance

import { expect, it } from 'vitest';
import { OutsideFiles } from '../../../src/systems/server/outside-files.ts';

function listOf(disposable: readonly string[], ...paths: string[]): string[] {
  const files = new OutsideFiles('/app', disposable);
  for (const path of paths) files.add(path);
  return files.list();
}

it.each([
  ['logs', '/app/logs/today/app.log', true],
  ['logs/', '/app/logs/app.log', true],
  ['logs', '/app/logs.db', false],
  ['*.log', '/app/server.log', true],
  ['*.log', '/app/data/server.log', false],
  ['a.log', '/app/a-log', false],
  ['/tmp/app-*.pid', '/tmp/app-7000.pid', true],
  ['../cache (old)', '/cache (old)/entry', true],
])('the entry %s covers %s: %s', (entry, path, isCovered) => {
  expect(listOf([entry], path)).toHaveLength(isCovered ? 0 : 1);
});

it.each([
  ['/app/data/n1.db', '/app/data/n2.db', 'data/n*.db'],
  ['/tmp/store-7000.log', '/tmp/store-41234.log', '/tmp/store-*.log'],
  ['/tmp/upload-a3f9c/part', '/tmp/upload-77be01/part', '/tmp/upload-*/part'],
])('the entry that is suggested for %s also covers %s', (seen, later, entry) => {
  expect(listOf([], seen)).toEqual([entry]);
  expect(listOf([entry], seen, later)).toEqual([]);
});
