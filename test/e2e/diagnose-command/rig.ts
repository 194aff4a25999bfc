import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import type { DiagnosisView } from '../../../protocols/api/diagnosis.ts';
import { releasedDaemon } from '../../../scripts/build/released-daemon.ts';
import { startMcpCommand } from '../../support/mcp-command.ts';
import { type Asked, type Mind, startModelServer } from '../../support/model-servers/model-server.ts';
import { openAi } from '../../support/model-servers/openai.ts';
import { formatKubeconfig, startShopApiServer } from '../../support/node-tools/shop-api-server.ts';

export const ANSWER = {
  summary: 'orders cannot resolve postgres.',
  findings: [{ severity: 'high', title: 'No such host', detail: 'The log says so.', where: 'Deployment shop/orders' }],
  recommendations: ['Create the Service postgres.'],
  confidence: 0.9,
  change: { cause: 'none', reason: 'Nothing was rolled out.' },
};

export function assertFails(
  { code, out, err }: { code: number; out: string; err: string },
  exit: number,
  text: RegExp,
): void {
  assert.match(err, text);
  assert.deepEqual([code, out], [exit, '']);
}

type Options = Parameters<typeof startShopApiServer>[0] & { readonly mind?: Mind };

/** A machine with the bundled program, a kubeconfig, and the key of a model in its environment. */
export async function startRig(t: TestContext, { mind = () => ({ value: ANSWER }), ...shop }: Options = {}) {
  const home = mkdtempSync(join(tmpdir(), 'mindmesh-e2e-'));
  t.after(() => rmSync(home, { recursive: true, force: true }));
  const api = await startShopApiServer(shop);
  t.after(api.close);
  const asked: Asked[] = [];
  const model = await startModelServer(openAi, (question) => {
    asked.push(question);
    return mind(question);
  });
  t.after(() => model.close());
  const write = (name: string, content: string) => writeFileSync(join(home, name), content);
  write('kubeconfig', formatKubeconfig({ prod: api.url }));
  const KUBECONFIG = join(home, 'kubeconfig');
  const env = { PATH: process.env.PATH, HOME: home, KUBECONFIG, OPENAI_API_KEY: 'key', OPENAI_BASE_URL: model.url };
  const daemon = await releasedDaemon();
  const start = (args: readonly string[], more: NodeJS.ProcessEnv = {}) => {
    const child = spawn(daemon.command, [...daemon.args, 'diagnose', ...args], { cwd: home, env: { ...env, ...more } });
    t.after(() => child.kill('SIGKILL'));
    const ended = Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
    return { child, ended: ended.then(([out, err, [code]]) => ({ code: Number(code), out, err })) };
  };
  const diagnose = (...args: string[]) => start(args).ended;
  const json = async (...args: string[]) => {
    const { code, out, err } = await diagnose(...args, '-o', 'json');
    if (out === '') throw new Error(err);
    return { code, ...(JSON.parse(out) as DiagnosisView) };
  };
  const startMcp = async (...flags: string[]) => {
    const client = await startMcpCommand(daemon, { cwd: home, env: { ...env, PATH: env.PATH ?? '' } }, flags);
    t.after(() => client.close());
    return client;
  };
  return { startMcp, home, api, model, asked, write, start, diagnose, json };
}
