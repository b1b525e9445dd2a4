/**
 * Learns which tables each SQL statement writes. Its text gives a first prediction. The server is asked
 * about its first execution, and about later ones if the catalog shows that their writes may differ.
 */

import type { Sql } from '../../../wire/protocol.ts';
import type { Effects } from '../effects.ts';
import { bareName, sqlEffects } from '../effects.ts';
import type { Recording, Source, Store, Watch } from './store.ts';
import { WATCHES_MAX, getOrCreate } from './store.ts';

export type Cells = readonly (readonly unknown[])[];
export type Select = (sql: string) => Promise<Cells>;

/** The executions of one text, with any values. */
export interface Statement {
  effects: Effects;
  /** The words of its text and of the definitions that it names, in lower case. */
  readonly words: ReadonlySet<string>;
  readonly tables: Set<Source>;
  /** Whether the tables that it writes may depend on the data or on the session. */
  isIndirect: boolean;
  watchCount: number;
  lookup?: Promise<void>;
}

const COMMENT = /\/\*[^]*?\*\/|--.*/g;
/** Matches comments and values. The group keeps quoted names, and the name of a setting. */
const VALUE = /("[^"]*"|`[^`]*`|set_config\('\w+')|\b\d+\b|'[^']*'|\/\*[^]*?\*\/|--.*/g;
export const WRITE_VERBS = ['insert', 'update', 'delete', 'merge', 'replace', 'truncate'];
const CALL = /(^|;)\s*(call|do|execute)\b/i;

export const wordsOf = (text: string): string[] => text.toLowerCase().match(/[\p{L}\d_$]+/gu) ?? [];

export const withoutComments = (sql: string): string => sql.replaceAll(COMMENT, ' ');

export abstract class SqlStore implements Store<Sql> {
  protected readonly service: string;
  protected readonly select: Select;
  protected readonly recording: Recording;
  /**
   * Lists names, each with a definition and a kind. A `routine` may write anything. A write to a `table`
   * may reach other tables, and so may a deletion from a `parent`. Any other kind only reads.
   */
  protected abstract readonly catalogQuery: string;
  readonly #definitions = new Map<string, { readonly text: string; readonly kind: unknown }[]>();
  readonly #statements = new Map<string, Statement>();

  constructor(service: string, select: Select, recording: Recording) {
    this.service = service;
    this.select = select;
    this.recording = recording;
  }

  /** Returns the table that a statement calls `name`, or undefined if only its execution can tell. */
  protected abstract findTable(name: string, content: Sql): Promise<Source | undefined>;

  abstract watch(content: Sql, isConcurrent: boolean): Watch | null;

  async load(): Promise<void> {
    this.#definitions.clear();
    this.#statements.clear();
    for (const [name, text, kind] of await this.select(this.catalogQuery))
      getOrCreate(this.#definitions, String(name).toLowerCase(), () => []).push({
        text: String(text),
        kind,
      });
  }

  effectsOf(content: Sql): Effects {
    return this.statementOf(content).effects;
  }

  async sourcesOf(content: Sql, use: 'named' | 'written'): Promise<Source[]> {
    const statement = this.statementOf(content);
    const find = (): Promise<(Source | undefined)[]> =>
      Promise.all(statement.effects[use].map((name) => this.findTable(name, content)));
    if (use === 'named') return (await find()).flatMap((table) => table ?? []);
    await (statement.lookup ??= find().then((tables) => {
      for (const table of tables) if (table) statement.tables.add(table);
      statement.isIndirect ||= tables.includes(undefined);
    }));
    return [...statement.tables];
  }

  protected statementOf({ sql, database }: Sql): Statement {
    return getOrCreate(this.#statements, `${database?.()} ${sql.replaceAll(VALUE, '$1?')}`, () => {
      const texts = new Set([sql]);
      const words = new Set<string>();
      let isIndirect = CALL.test(withoutComments(sql));
      for (const text of texts) {
        const own = [...wordsOf(text), ...text.toLowerCase().split(/["`]/)];
        const writes = WRITE_VERBS.some((verb) => own.includes(verb));
        for (const word of own) words.add(word);
        for (const { text: body, kind } of own.flatMap(
          (word) => this.#definitions.get(word) ?? [],
        )) {
          isIndirect ||=
            kind === 'routine' ||
            (kind === 'table' && writes) ||
            (kind === 'parent' && own.includes('delete'));
          if (kind !== 'table') texts.add(body);
        }
      }
      const effects = sqlEffects([...texts].join('\n;'));
      const written = new Set(effects.written);
      for (const table of written)
        for (const { text, kind } of this.#definitions.get(bareName(table).toLowerCase()) ?? [])
          if (kind === 'table') for (const other of sqlEffects(text).written) written.add(other);
      return {
        effects: { ...effects, written: [...written] },
        words,
        tables: new Set(),
        isIndirect,
        watchCount: 0,
      };
    });
  }

  protected needsWatch({ watchCount, isIndirect }: Statement): boolean {
    return (
      watchCount === 0 || (isIndirect && (this.recording.isRecording || watchCount < WATCHES_MAX))
    );
  }

  /** Records that the server has changed a table for a statement. */
  protected learn(statement: Statement, table: Source): void {
    if (statement.tables.has(table)) return;
    const { effects } = statement;
    statement.tables.add(table);
    statement.isIndirect = true;
    statement.effects = { ...effects, isWrite: true, written: [...effects.written, table.name] };
    statement.lookup ??= Promise.resolve();
    this.recording.revision++;
  }
}
