// Runs in the checkout of a release, and writes the logs of all tasks to the file that its argument names.
import { recordTasks, writeRecordings } from './recording.ts';

writeRecordings(process.argv[2] ?? '', await recordTasks());
