// npm run build [-- FOLDER]: writes dist/ or FOLDER, which starts without node_modules. See bundle/bundle.ts.
import { join, resolve } from 'node:path';
import { bundleDaemon } from './bundle/daemon.ts';

const started = performance.now();
const folder = resolve(process.argv[2] ?? join(import.meta.dirname, '../dist'));
const chunks = await bundleDaemon(folder);
const bytes = chunks.reduce((sum, { code }) => sum + code.length, 0);
const seconds = (performance.now() - started) / 1000;
console.log(
  `build: ${join(folder, 'mindmesh.js')}, ${chunks.length} chunks, ${(bytes / 1e6).toFixed(1)} MB, ${seconds.toFixed(1)} s`,
);
