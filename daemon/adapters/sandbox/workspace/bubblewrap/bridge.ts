import { MAX_REPLY_CHARS, PROXY_PORT } from '../sandbox.ts';

/** Paths, inside an installation sandbox, of its sockets to the node. */
export const GATE_SOCKET = '/run/gate';
export const CONTROL_SOCKET = '/run/control';

/**
 * The program inside that sandbox; it must run on any Node version. It forwards a port to the gate, because package
 * managers cannot use a proxy on a Unix socket. It also runs the node's commands: one JSON line per request and reply.
 */
export const BRIDGE_SCRIPT = `
const net = require('node:net');
const { spawn } = require('node:child_process');
const proxy = net.createServer((client) => {
  const gate = net.connect('${GATE_SOCKET}');
  client.on('error', () => gate.destroy()).pipe(gate).on('error', () => client.destroy()).pipe(client);
});
proxy.listen(${PROXY_PORT}, '127.0.0.1', () => {
  const control = net.connect('${CONTROL_SOCKET}');
  const lines = require('node:readline').createInterface({ input: control });
  lines.on('close', () => process.exit(0));
  lines.on('line', (line) => {
    const { argv, cwd, env, input } = JSON.parse(line);
    const child = spawn('/bin/sh', ['-c', 'exec 2>&1; cd -- "$0" && exec "$@"', cwd, ...argv], {
      env: { ...process.env, ...env, PATH: [env.PATH, process.env.PATH].filter(Boolean).join(':') },
      stdio: ['pipe', 'pipe', 'ignore'],
    });
    let output = '';
    child.stdout.setEncoding('utf8').on('data', (text) => {
      output += text;
      if (output.length > 2 * ${MAX_REPLY_CHARS}) output = output.slice(-${MAX_REPLY_CHARS});
    });
    child.stdin.on('error', () => {}).end(input);
    // A process that stays in the background keeps the pipe open.
    let timer;
    child.on('exit', () => { timer = setTimeout(() => child.stdout.destroy(), 2000); });
    child.on('close', (code) => {
      clearTimeout(timer);
      control.write(JSON.stringify({ ok: code === 0, output: output.slice(-${MAX_REPLY_CHARS}) }) + '\\n');
    });
  });
});
`;
