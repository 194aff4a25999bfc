// offline-child.ts SOCKETS COMMAND...: runs a command in a network namespace, and forwards a port to each socket in the
// directory SOCKETS, which is named after its port.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';

const [sockets = '', command = '', ...args] = process.argv.slice(2);
for (const port of readdirSync(sockets)) {
  const server = createServer((client) => pipeline(client, connect(join(sockets, port)), client, () => {}));
  await once(server.listen(Number(port), '127.0.0.1'), 'listening');
}
const [code] = await once(spawn(command, args, { stdio: 'inherit' }), 'exit');
process.exit(code ?? 1);
