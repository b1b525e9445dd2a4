import { describe, expect, it } from 'vitest';
import { buildRunView } from './with-plugin.ts';
import { itemsOf } from '../../src/report/view/items.ts';
import {
  matchingBaselineStep,
  messagesInFlight,
  nextChange,
  stepAt,
  stepOfItem,
  withSharedSteps,
} from '../../src/report/view/step-navigation.ts';
import { simulateRecord, STALE_READ } from './records.ts';
import { simulateStepLogs } from './observed-runs.ts';

describe('step navigation', () => {
  const { main: stepLog, baseline } = simulateStepLogs(STALE_READ, 'local-reads');
  const view = buildRunView(simulateRecord(STALE_READ, 'local-reads'));

  it('lists a message as in flight until it is delivered or lost', () => {
    if (stepLog === null) throw new Error('expected a step log');
    const pendingDeliveries = new Map<number, number>();
    stepLog.steps.forEach((step, index) => {
      for (const frame of step.sent) {
        const message = view.messages.find(({ id }) => id === frame);
        pendingDeliveries.set(frame, message?.legs.length ?? 0);
      }
      if (step.frame !== null)
        pendingDeliveries.set(step.frame, (pendingDeliveries.get(step.frame) ?? 0) - 1);
      const expected = [...pendingDeliveries].filter(([id, legs]) => {
        const message = view.messages.find((candidate) => candidate.id === id);
        const isUnconsumed = message?.legs.some(({ fate }) => fate === 'untaken') === true;
        return legs > 0 && !isUnconsumed;
      });
      const inFlight = messagesInFlight(view, stepLog, index + 1).filter(({ message }) =>
        message.legs.every(({ fate }) => fate !== 'untaken'),
      );
      expect(inFlight.map(({ message }) => message.id).sort((a, b) => a - b)).toEqual(
        expected.map(([id]) => id).sort((a, b) => a - b),
      );
    });
  });

  it('maps every timeline item to its step', () => {
    if (stepLog === null) throw new Error('expected a step log');
    for (const item of itemsOf(view).values()) {
      const step = stepAt(stepLog, stepOfItem(stepLog, item));
      expect(step).toBeDefined();
      if (item.content.kind === 'msg') expect(step?.sent).toContain(item.content.value.id);
      if (item.content.kind === 'op') expect(step?.item).toBe(item.name);
    }
  });

  it('finds the next step that changes a replica, or null at the end of the run', () => {
    if (stepLog === null) throw new Error('expected a step log');
    const next = nextChange(stepLog, 5, 'r2') ?? 0;
    expect(next).toBeGreaterThan(5);
    expect(stepAt(stepLog, next)?.changes).toHaveProperty('r2');
    for (let index = 6; index < next; index++)
      expect(stepAt(stepLog, index)?.changes).not.toHaveProperty('r2');
    expect(nextChange(stepLog, stepLog.count, 'r2')).toBeNull();
  });

  it('pairs steps of the mutant and unmodified kvpaxos by number until the runs diverge, and then by time', () => {
    if (stepLog === null || baseline === null) throw new Error('expected a step log');
    const fullLog = withSharedSteps(baseline, stepLog);
    const divergenceStep = stepLog.parts ?? 0;
    expect(
      [1, 7, divergenceStep].map((stepNumber) =>
        matchingBaselineStep(stepLog, fullLog, stepNumber),
      ),
    ).toEqual([1, 7, divergenceStep]);
    const baselineStep = matchingBaselineStep(stepLog, fullLog, stepLog.count);
    const endMs = stepAt(stepLog, stepLog.count)?.atMs ?? 0;
    expect(stepAt(fullLog, baselineStep)?.atMs).toBeLessThanOrEqual(endMs);
    expect(stepAt(fullLog, baselineStep + 1)?.atMs ?? Infinity).toBeGreaterThan(endMs);
  });
});
