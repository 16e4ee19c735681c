import { readFileSync } from 'node:fs';
import { newDb } from 'pg-mem';

const db = newDb();
db.public.none(readFileSync('schema.sql', 'utf8'));

export const { Pool, Client } = db.adapters.createPg();
