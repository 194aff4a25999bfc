// Preloaded into daemons: sets their wall clock back by the milliseconds in the file that CLOCK_FILE names.
import { readFileSync } from 'node:fs';

const readSystemClock = Date.now;
let behindMs: number | undefined;

Date.now = () => {
  if (behindMs === undefined) {
    behindMs = Number(readFileSync(process.env.CLOCK_FILE ?? '', 'utf8'));
    setImmediate(() => {
      behindMs = undefined;
    });
  }
  return readSystemClock() - behindMs;
};
