/** Recognizes packages by the paths of their files. */

/** These packages keep connections and timers across runs. The pause before MongoDB's retries is a call's own. */
export const DRIVER =
  /^node:|node_modules[\\/](pg|pg-pool|postgres|mysql2?|mariadb|ioredis|iovalkey|@redis|@prisma|\.prisma|knex|tarn|sequelize-pool|undici|agentkeepalive|mongoose|mongodb(?!.lib.(sessions|operations)))[\\/]/;

/** These packages send the statements of other code, so their lines explain no race. */
export const QUERY_BUILDER =
  /node_modules[\\/](drizzle-orm|kysely|typeorm|sequelize|objection|bookshelf|@mikro-orm|mongodb|mquery|kareem|pg-(protocol|cursor|promise)|@electric-sql|bluebird)[\\/]/;

export const TYPESCRIPT_LOADER = /node_modules[\\/](esbuild|tsx)[\\/]/;

/** Timers of Node and of the test runner guard real I/O, so they must not expire early. */
export const INFRASTRUCTURE_FRAME = /^node:|node_modules[\\/]@?vitest[\\/]/;
