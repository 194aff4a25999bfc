// npm start and npm run mindmesh: runs the daemon as released, and bundles it again if the sources have changed. It
// starts twice as fast as the sources do, and is what runs in production. `npm run dev` runs the sources, for a
// debugger.

import { pathToFileURL } from 'node:url';
import { findCommit } from './build/bundle/commit.ts';
import { releasedDaemon } from './build/released-daemon.ts';

const [entry = ''] = (await releasedDaemon(findCommit())).args;
// The daemon uses this path to start the nodes of a mesh.
process.argv[1] = entry;
await import(pathToFileURL(entry).href);
