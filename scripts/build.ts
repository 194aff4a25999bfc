// npm run build [-- FOLDER] [--no-commit | --commit-of CLONE]: writes dist/ or FOLDER, which starts without
// node_modules. See bundle/bundle.ts.
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { sumBy } from '../lib/sum.ts';
import { findCommit, writeCommit } from './build/bundle/commit.ts';
import { bundleDaemon } from './build/bundle/daemon.ts';

const started = performance.now();
const { values, positionals } = parseArgs({
  options: { 'no-commit': { type: 'boolean' }, 'commit-of': { type: 'string' } },
  allowPositionals: true,
});
const commit = values['no-commit'] ? undefined : findCommit(values['commit-of']);
const folder = resolve(positionals[0] ?? join(import.meta.dirname, '../dist'));
const chunks = await bundleDaemon(folder);
if (commit !== undefined) writeCommit(folder, commit);
const bytes = sumBy(chunks, ({ code }) => code.length);
const seconds = (performance.now() - started) / 1000;
console.log(
  `build: ${join(folder, 'mindmesh.js')}, ${chunks.length} chunks, ${(bytes / 1e6).toFixed(1)} MB, ${seconds.toFixed(1)} s`,
);
