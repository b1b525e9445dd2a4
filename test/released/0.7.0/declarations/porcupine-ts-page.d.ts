import { Operation } from './porcupine-ts.js';
import { Model } from './porcupine-ts.js';
import { CheckResult } from './porcupine-ts.js';
import { IsolationResult } from './porcupine-ts.js';
declare function renderCoreDiagram<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  core: readonly number[],
): string;
interface PageFault {
  readonly name: string;
  readonly from: number;
  readonly to: number | null;
}
interface PageInput<S, I, O> {
  readonly title: string;
  readonly model: Model<S, I, O>;
  readonly operations: readonly Operation<I, O>[];
  readonly result: CheckResult;
  readonly explanation?: {
    readonly anomaly: string;
    readonly sentences: readonly string[];
    readonly core: readonly number[];
    readonly closeUp?: readonly number[] | null;
  };
  readonly partials?: readonly (readonly number[])[];
  readonly faults?: readonly PageFault[];
}
declare function renderPage<S, I, O>(input: PageInput<S, I, O>): Promise<string>;
declare const FORMAT = 'porcupine-ts/race@1';
interface SequenceDiagramRow {
  readonly client: string;
  readonly kind: 'call' | 'question' | 'answer' | 'push' | 'timer' | 'end' | 'open';
  readonly text: string;
  readonly of?: string;
  readonly since?: number;
}
interface SequenceDiagram {
  readonly clients: readonly string[];
  readonly rows: readonly SequenceDiagramRow[];
}
interface RaceFile {
  readonly format: typeof FORMAT;
  readonly name: string;
  readonly again: string;
  readonly message: readonly string[];
  readonly scene?: SequenceDiagram;
  readonly summary?: string;
  readonly others?: readonly Pick<RaceFile, 'summary' | 'again' | 'message' | 'scene'>[];
}
declare const isRaceFile: (text: string) => boolean;
declare function parseRaceFile(text: string, file: string): RaceFile;
declare function renderRace(file: RaceFile): string;
declare function renderIsolationPage(title: string, result: IsolationResult): string;
export {
  renderCoreDiagram as corePicture,
  isRaceFile,
  parseRaceFile,
  renderCoreDiagram,
  renderIsolationPage,
  renderPage,
  renderRace,
};
export type {
  PageInput,
  RaceFile,
  SequenceDiagram as Scene,
  SequenceDiagramRow as SceneRow,
  SequenceDiagram,
  SequenceDiagramRow,
};
