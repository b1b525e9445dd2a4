import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parseScenario } from '../../src/builtin/formats.ts';
import { findSystem } from '../../src/kvpaxos/testing/registry.ts';
import { blindReport, shuffledScenarios } from '../../tools/blind.ts';

/**
 * Returns the strings that would identify a mutant: its name, its descriptions and the rules it
 * replaces.
 */
function identifyingStrings(file: string): string[] {
  const text = readFileSync(new URL(`../../scenarios/mutants/${file}`, import.meta.url), 'utf8');
  const { about = '', expected } = parseScenario(text, file);
  const system = findSystem(expected?.system ?? '');
  const { name = '', description = '', code } = system ?? {};
  const correctCode = findSystem('kvpaxos')?.code;
  const rules = Object.entries({ ...code?.rules, ...code?.sessionRules })
    .filter(
      ([rule, implementation]) =>
        implementation !== { ...correctCode?.rules, ...correctCode?.sessionRules }[rule as never],
    )
    .map(([rule]) => rule);
  expect(rules.length).toBeGreaterThan(0);
  return [name, name.replace('kvpaxos:', ''), description, about, ...rules];
}

describe('anonymized mutant reports', () => {
  it.each(['local-reads.json', 'no-dedup.json'])(
    'the report for %s does not identify the mutant',
    async (file) => {
      const { html, answer } = await blindReport(file, '07', false);
      const page = html.toLowerCase();
      for (const text of identifyingStrings(file)) {
        expect(text).not.toBe('');
        expect(page).not.toContain(text.toLowerCase());
      }
      expect(page).toContain('this store');
      expect(page).not.toContain('executes the scenario differently');
      expect(answer.file).toBe(file);
    },
  );

  it('shuffles the scenarios into the same non-alphabetical order every time', () => {
    const files = shuffledScenarios();
    expect(files).toEqual(shuffledScenarios());
    expect(files).not.toEqual([...files].sort());
  });
});
