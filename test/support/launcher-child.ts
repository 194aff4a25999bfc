// A node with one running job, to be killed: launcher-child.ts DIR SCRIPT [bare]
import { ProcessJobs } from '../../daemon/adapters/sandbox/launcher/process-jobs.ts';
import { orderOf } from '../contract/jobs.suite.ts';

const [, , dir = '', script = '', bare] = process.argv;
const isOwn = bare === undefined ? undefined : async () => true;
const jobs = new ProcessJobs({ dir, hidden: [], programs: [], atOnce: 1, memoryBytes: 2 ** 30, isOwn });
await jobs.start();
process.stdout.write('started\n');
await jobs.create(orderOf(script));
// Runs until it is killed.
setInterval(() => {}, 60_000);
