import { waitForShutdownSignal } from '../../daemon/node/lifecycle.ts';

/**
 * A process that never finishes shutting down. Prints `ready`, each signal that it survives, and `leaving` once it was
 * asked to.
 */
const [oneAskingMs = ''] = process.argv.slice(2);
const say = (word: string) => process.stdout.write(`${word}\n`);

const leave = waitForShutdownSignal({ debounceMs: Number(oneAskingMs) });
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => say(signal));
setInterval(() => undefined, 60_000);
say('ready');
await leave;
say('leaving');
