/** Finds the tables that a MySQL statement cannot write, because no definition leads to their names. */

import type { Select } from './sql.ts';
import { wordsOf } from './sql.ts';

export const SYSTEM_SCHEMAS = "('information_schema', 'performance_schema', 'sys', 'mysql')";

/** Each row has the words that lead to a definition, and its text. An empty text may write any table. */
const DEFINITIONS = [
  `select routine_name, routine_definition from information_schema.routines where routine_schema`,
  `select event_object_table, action_statement from information_schema.triggers where trigger_schema`,
  `select table_name, view_definition from information_schema.views where table_schema`,
  `select table_name, null from information_schema.tables
    where engine not in ('InnoDB', 'MyISAM', 'Aria', 'MEMORY') and table_schema`,
  // A deletion can set a column to NULL, which is an update.
  ...Object.entries({ delete: 'delete', replace: 'delete', update: 'update' }).map(
    ([
      verb,
      rule,
    ]) => `select concat('${verb} ', referenced_table_name), concat('update ', table_name)
      from information_schema.referential_constraints where ${rule}_rule regexp 'CASCADE|SET' and constraint_schema`,
  ),
].map((query) => `${query} not in ${SYSTEM_SCHEMAS}`);

/** With the rights of its definer, a body can call a routine of a database that the catalog omits. */
const QUALIFIED_CALL = /\bcall\b[^;(]*\.|\.\s*(`[^`]+`|"[^"]+"|[\p{L}\d_$]+)\s*\(/iu;

/** Takes the words of a statement. Returns a test for table names, or null if it may write any table. */
export type Reach = (words: Iterable<string>) => ((table: string) => boolean) | null;

/** Lists the databases in which the user lacks a privilege. */
export async function listSchemasWithout(privilege: string, select: Select): Promise<string[]> {
  const isGranted = `privilege_type = '${privilege}' and replace(grantee, '''', '') = current_user()`;
  const rows = await select(`select schema_name from information_schema.schemata
    where not exists (select 1 from information_schema.user_privileges where ${isGranted})
      and not exists (select 1 from information_schema.schema_privileges where ${isGranted} and schema_name like table_schema)`);
  return rows.map(String);
}

/** The catalog may omit definitions of the databases in `opaqueSchemas`. */
export async function loadReach(select: Select, opaqueSchemas: readonly string[]): Promise<Reach> {
  const rows = (await Promise.all(DEFINITIONS.map((query) => select(query)))).flat();
  const definitions = [...rows, ...[...opaqueSchemas, 'execute'].map((name) => [name])].map(
    ([name, text]) => ({
      name: wordsOf(String(name)),
      body:
        typeof text === 'string' && text !== '' && !QUALIFIED_CALL.test(text)
          ? wordsOf(text)
          : null,
    }),
  );
  return (start) => {
    const words = new Set(start);
    const hasAll = (name: readonly string[]): boolean => name.every((word) => words.has(word));
    for (let size = 0; size < words.size;) {
      ({ size } = words);
      for (const { body } of definitions.filter(({ name }) => hasAll(name))) {
        if (body === null) return null;
        for (const word of body) words.add(word);
      }
    }
    return (table) => hasAll(wordsOf(table));
  };
}
