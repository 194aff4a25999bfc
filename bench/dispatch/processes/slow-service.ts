// A service with a fixed latency, which refuses further calls while it is full: slow-service.ts MS CALLS
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { RESULT_BYTES } from '../load.ts';

const [latencyMs = 0, maxCalls = 0] = process.argv.slice(2).map(Number);
const answer = JSON.stringify({ analysis: 'x'.repeat(RESULT_BYTES) });
let running = 0;

const server = createServer((request, response) => {
  request.resume();
  if (running >= maxCalls) return void response.writeHead(429).end();
  running += 1;
  setTimeout(() => {
    running -= 1;
    response.writeHead(200, { 'content-type': 'application/json' }).end(answer);
  }, latencyMs);
});
server.listen(0, '127.0.0.1', () =>
  process.send?.({ ready: true, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` }),
);
process.on('disconnect', () => process.exit());
