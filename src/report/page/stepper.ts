// The stepper, which moves through a run one step at a time and shows each step with the state of
// every replica. A mutant's run is compared with the run on unmodified kvpaxos.

import { formatMs } from '../../base/numbers.ts';
import {
  matchingBaselineStep,
  clampStep,
  firstStep,
  lastStep,
  nextChange,
  stepAt,
} from '../view/step-navigation.ts';
import type { RunView } from '../view/run-view.ts';
import type { StepLog } from '../view/step-log.ts';
import { statesAt } from '../view/step-log.ts';
import type { StepSnapshot, ComparisonRun } from './state-cards.ts';
import { renderStateCards, listSessions } from './state-cards.ts';
import { button, checkBox, element, setChecked } from './elements.ts';
import type { ViewSettings } from './deep-links.ts';
import type { Player } from './player.ts';
import { createPlayer } from './player.ts';
import type { StepContext } from './step-details.ts';
import { renderStepDetails } from './step-details.ts';

export interface Stepper extends StepContext {
  readonly root: HTMLElement;
  /**
   * Called when a step is shown. `isPlaying` is true during playback, when the URL does not need to
   * be updated.
   */
  readonly onStep: (number: number, isPlaying: boolean) => void;
  /** Called when the user changes a display option of the stepper. */
  readonly onLook: () => void;
  readonly player: Player;
  readonly scrubber: HTMLInputElement;
  readonly counter: HTMLOutputElement;
  readonly details: HTMLElement;
  readonly cards: HTMLElement;
  /**
   * The checkboxes for the display options. `compare` is null unless there is a run on unmodified
   * kvpaxos that differs from this run.
   */
  readonly checkboxes: {
    readonly compare: HTMLLabelElement | null;
    readonly all: HTMLLabelElement;
  };
  isComparing: boolean;
  showsAllRows: boolean;
  number: number;
}

function snapshotAt(stepLog: StepLog, number: number): StepSnapshot {
  const step = stepAt(stepLog, number);
  return { step, states: statesAt(stepLog, number), before: statesAt(stepLog, number - 1) };
}

export function drawStep(stepper: Stepper): void {
  const { view, stepLog, reference, number, scrubber, counter, details, cards } = stepper;
  const snapshot = snapshotAt(stepLog, number);
  scrubber.value = String(number);
  const atMs = formatMs(snapshot.step?.atMs ?? 0);
  scrubber.setAttribute('aria-valuetext', `step ${String(number)}, ${atMs}`);
  counter.value = `Step ${String(number)} of ${String(stepLog.count)} · ${atMs}`;
  const showComparison =
    reference !== null && stepper.isComparing && number >= (stepLog.parts ?? Infinity);
  const referenceNumber =
    reference === null ? 0 : matchingBaselineStep(stepLog, reference.stepLog, number);
  const referenceStep = reference === null ? undefined : stepAt(reference.stepLog, referenceNumber);
  details.replaceChildren(
    ...renderStepDetails(stepper, snapshot.step, referenceStep, showComparison),
  );
  const comparison: ComparisonRun | null = showComparison
    ? { name: reference.name, states: statesAt(reference.stepLog, referenceNumber) }
    : null;
  const replicas = view.lanes.filter(({ kind }) => kind === 'replica').map(({ id }) => id);
  const sessions = listSessions(snapshot.states, comparison?.states, replicas);
  const draw = (lanes: readonly string[]): HTMLElement[] =>
    renderStateCards(lanes, snapshot, comparison, stepper.showsAllRows);
  cards.replaceChildren(
    element('div', 'replicas', ...draw(replicas)),
    ...(sessions.length === 0 ? [] : [element('h3', 'cards-head', 'Client sessions')]),
    element('div', 'replicas sessions', ...draw(sessions)),
  );
}

function show(stepper: Stepper, number: number): void {
  stepper.number = clampStep(stepper.stepLog, number);
  drawStep(stepper);
}

/** Pauses playback and goes to a step. Calls `onStep` unless `notify` is false. */
export function goToStep(stepper: Stepper, number: number, notify = true): void {
  stepper.player.pause();
  show(stepper, number);
  if (notify) stepper.onStep(stepper.number, false);
}

/**
 * Creates a player that continues from the current step, or restarts if the current step is the
 * last.
 */
function createStepPlayer(stepLog: StepLog, stepper: () => Stepper): Player {
  return createPlayer({
    advance: () => {
      show(stepper(), stepper().number + 1);
      stepper().onStep(stepper().number, true);
      return stepper().number < lastStep(stepLog);
    },
    begin: () => {
      // Disable screen reader announcements during playback, because each would be interrupted by
      // the next.
      stepper().details.setAttribute('aria-live', 'off');
      if (stepper().number < lastStep(stepLog)) return;
      show(stepper(), firstStep(stepLog));
      stepper().onStep(stepper().number, true);
    },
    end: () => {
      stepper().details.setAttribute('aria-live', 'polite');
      stepper().onStep(stepper().number, false);
      const { number } = stepper();
      const status = number === lastStep(stepLog) ? 'The end' : 'Paused';
      const sentence = stepAt(stepLog, number)?.sentence ?? '';
      return `${status}: step ${String(number)} of ${String(stepLog.count)}, ${sentence}`;
    },
  });
}

/**
 * Goes to the next or previous step that changes the replica `lane`, which defaults to the current
 * step's replica.
 */
export function goToChange(stepper: Stepper, direction: 1 | -1, lane?: string): void {
  const { stepLog, number } = stepper;
  const targetLane = lane ?? stepAt(stepLog, number)?.lane ?? '';
  const next = nextChange(stepLog, number, targetLane, direction);
  if (next !== null) goToStep(stepper, next);
}

function createStepButtons(stepper: () => Stepper): HTMLElement {
  const stepBy = (steps: number) => (): void => {
    goToStep(stepper(), stepper().number + steps);
  };
  return element(
    'div',
    'buttons',
    button('⇤', 'First step', () => {
      goToStep(stepper(), firstStep(stepper().stepLog));
    }),
    button('◀', 'Previous step', stepBy(-1)),
    button('▶', 'Next step', stepBy(1)),
    button('⇥', 'Last step', () => {
      goToStep(stepper(), lastStep(stepper().stepLog));
    }),
  );
}

const FAILURE_LABELS = { broken: 'Invariant violation', conflict: 'Conflicting response' } as const;

function createJumpButtons(view: RunView, stepLog: StepLog, stepper: () => Stepper): HTMLElement {
  const { parts, decided, turn } = stepLog;
  const container = element('div', 'buttons jumps');
  const add = (label: string, title: string, onClick: () => void): void => {
    container.append(button(label, title, onClick));
  };
  if (parts !== null) {
    add('First divergence', 'First divergence from unmodified kvpaxos', () => {
      goToStep(stepper(), parts);
    });
  }
  if (decided !== null && decided !== parts) {
    add('Root cause', 'Root cause: the step at which the mutated rule caused the failure', () => {
      goToStep(stepper(), decided);
    });
  }
  if (turn !== null) {
    add(FAILURE_LABELS[turn.kind], `${FAILURE_LABELS[turn.kind]}: go to the step`, () => {
      goToStep(stepper(), turn.step);
    });
  }
  for (const { id, kind } of view.lanes) {
    if (kind !== 'replica') continue;
    add(`${id} ▸`, `Next step that changes ${id}`, () => {
      goToChange(stepper(), 1, id);
    });
  }
  return container;
}

function describeOmittedSteps({ from, count, steps }: StepLog): string {
  const range = `${(from + 1).toLocaleString('en')} to ${(from + steps.length).toLocaleString('en')}`;
  if (steps.length === count) return '';
  return `This page includes only steps ${range} of ${count.toLocaleString('en')}, because the run is too long to embed in full.`;
}

function createScrubber(stepLog: StepLog, stepper: () => Stepper): HTMLInputElement {
  const slider = element('input', 'scrubber');
  slider.type = 'range';
  slider.min = String(firstStep(stepLog));
  slider.max = String(lastStep(stepLog));
  slider.setAttribute('aria-label', 'Step');
  slider.addEventListener('input', () => {
    goToStep(stepper(), Number(slider.value));
  });
  return slider;
}

/**
 * Returns the step to show first. In order of preference: the root cause, the first divergence, the
 * failure, or the first step.
 */
function initialStep({ decided, parts, turn, from }: StepLog): number {
  return decided ?? parts ?? turn?.step ?? from + 1;
}

export interface StepperConfig extends Pick<
  Stepper,
  'view' | 'stepLog' | 'name' | 'reference' | 'questions' | 'onStep' | 'onLook' | 'link'
> {
  /** The overview of the whole run, which stays on screen with the controls. */
  readonly minimap: Element;
}

/** Creates the checkboxes for the stepper's display options. */
function createCheckboxes(
  { reference, stepLog }: StepperConfig,
  stepper: () => Stepper,
): Stepper['checkboxes'] {
  const all = checkBox('all rows', 'option', false, (checked) => {
    setStepperOptions(stepper(), { allRows: checked });
    stepper().onLook();
  });
  if (reference === null || stepLog.parts === null) return { compare: null, all };
  const compare = checkBox(`compare with ${reference.name}`, 'option', true, (checked) => {
    setStepperOptions(stepper(), { compare: checked });
    stepper().onLook();
  });
  return { compare, all };
}

/** Applies display options and redraws the step, without invoking any callback. */
export function setStepperOptions(
  stepper: Stepper,
  { compare = stepper.isComparing, allRows = stepper.showsAllRows }: Partial<ViewSettings>,
): void {
  stepper.isComparing = compare;
  stepper.showsAllRows = allRows;
  setChecked(stepper.checkboxes.compare, compare);
  setChecked(stepper.checkboxes.all, allRows);
  drawStep(stepper);
}

export function createStepper(config: StepperConfig): Stepper {
  const { view, stepLog } = config;
  const root = element('div', 'steps');
  const getStepper = (): Stepper => stepper;
  const counter = element('output', 'place');
  const details = element('div', 'scenery');
  // Screen readers already announce the step description, so do not announce the step counter as
  // well.
  counter.setAttribute('aria-live', 'off');
  details.setAttribute('aria-live', 'polite');
  const stepper: Stepper = {
    ...config,
    root,
    player: createStepPlayer(stepLog, getStepper),
    scrubber: createScrubber(stepLog, getStepper),
    counter,
    details,
    cards: element('div', 'cards'),
    checkboxes: createCheckboxes(config, getStepper),
    isComparing: true,
    showsAllRows: false,
    number: clampStep(stepLog, initialStep(stepLog)),
  };
  const { compare, all } = stepper.checkboxes;
  const options = element('div', 'options', ...(compare === null ? [] : [compare]), all);
  const { player, scrubber } = stepper;
  const bar = element(
    'div',
    'scrub',
    createStepButtons(getStepper),
    player.root,
    scrubber,
    counter,
    config.minimap,
  );
  const jump = element('div', 'controls', createJumpButtons(view, stepLog, getStepper), options);
  root.append(
    bar,
    jump,
    element('p', 'status', describeOmittedSteps(stepLog)),
    details,
    stepper.cards,
  );
  drawStep(stepper);
  return stepper;
}

/** Handles a keyboard shortcut. Returns false if the key is not a stepper shortcut. */
export function handleStepperKey(stepper: Stepper, key: string): boolean {
  const { stepLog, number } = stepper;
  const jump = (to: number | undefined | null): true => {
    if (to !== undefined && to !== null) goToStep(stepper, to);
    return true;
  };
  switch (key) {
    case ',':
      return jump(number - 1);
    case '.':
      return jump(number + 1);
    case '<':
      return jump(firstStep(stepLog));
    case '>':
      return jump(lastStep(stepLog));
    case '[':
    case ']':
      goToChange(stepper, key === ']' ? 1 : -1);
      return true;
    case 'k':
    case 'K':
    case ' ':
      stepper.player.toggle();
      return true;
    case 'b':
    case 'B':
      return jump(stepLog.turn?.step);
    case 'd':
    case 'D':
      return jump(stepLog.parts);
    default:
      return false;
  }
}
