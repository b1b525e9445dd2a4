// The service's connection: PostgreSQL if DATABASE_URL is set, and otherwise PGlite in this process.

import { PGlite } from '@electric-sql/pglite';
import pg from 'pg';

const connectionString = process.env.DATABASE_URL;

export const db = connectionString ? new pg.Pool({ connectionString }) : new PGlite();

export const close = () => (connectionString ? db.end() : db.close());
