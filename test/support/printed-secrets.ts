import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The secret that the programs were given. */
export const PRINTED_SECRET = 'Xk7qVw92zR2mT4b';

const DIR = join(import.meta.dirname, '../fixtures/printed-secrets');

/** Unedited output of real runtimes. A file starts with `# RUNTIME VERSION`, and each sample with `## TITLE`. */
export const PRINTED_SAMPLES = readdirSync(DIR).map((file) => {
  const [header = '', ...samples] = readFileSync(join(DIR, file), 'utf8').split(/^## .*\n/m);
  return { runtime: header.slice('# '.length).trim(), samples };
});
