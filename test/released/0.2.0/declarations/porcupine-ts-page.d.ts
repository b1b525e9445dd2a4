import { Operation } from './porcupine-ts.js';
import { Model } from './porcupine-ts.js';
import { CheckResult } from './porcupine-ts.js';
declare function corePicture<S, I, O>(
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
interface SceneRow {
  readonly client: string;
  readonly kind: 'call' | 'question' | 'answer' | 'push' | 'timer' | 'end' | 'open';
  readonly text: string;
  readonly of?: string;
  readonly since?: number;
}
interface Scene {
  readonly clients: readonly string[];
  readonly rows: readonly SceneRow[];
}
interface RaceFile {
  readonly format: typeof FORMAT;
  readonly name: string;
  readonly again: string;
  readonly message: readonly string[];
  readonly scene?: Scene;
}
declare const isRaceFile: (text: string) => boolean;
declare function parseRaceFile(text: string, file: string): RaceFile;
declare function renderRace({ name, again, message, scene }: RaceFile): string;
export { corePicture, isRaceFile, parseRaceFile, renderPage, renderRace };
export type { PageInput, RaceFile, Scene, SceneRow };
