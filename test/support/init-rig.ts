import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { parse } from 'yaml';
import { runCli } from '../../daemon/commands/cli/cli.ts';
import type { Terminal } from '../../daemon/commands/cli/terminal.ts';
import { fakeTerminal } from '../unit/daemon/commands/cli/fake-terminal.ts';
import { EnterpriseServer } from './github-lab/enterprise-server.ts';
import { type GitHubLabOptions, startGitHubLab } from './github-lab/lab.ts';
import { waitFor } from './wait-for.ts';

interface Given {
  readonly env?: Readonly<Record<string, string>>;
  readonly stdin?: string;
  /** Typed at a terminal; after the last one, ctrl-C. Default: there is no terminal. */
  readonly answers?: readonly string[];
}

/** An empty folder, in which `mindmesh init` runs in this process. */
export function createInitFolder(t: TestContext) {
  const dir = realpathSync(mkdtempSync(join(tmpdir(), 'mm-init-')));
  t.after(() => rmSync(dir, { recursive: true, force: true }));
  const start = (line: string, { env, stdin = '', answers }: Given = {}) => {
    const fake = fakeTerminal({ cwd: dir, env: { ...env, TERM: 'dumb' }, ...(answers ? { isTTY: true } : { stdin }) });
    t.after(fake.interrupt);
    const left = [...(answers ?? [])];
    const prompt: Terminal['stdin']['prompt'] = async (question, { isSecret }) => {
      fake.stdout.write(`${question}${isSecret ? '' : left[0]}\n`);
      return left.shift();
    };
    const terminal = { ...fake, stdin: { ...fake.stdin, prompt } };
    const printed = () => fake.out() + fake.err();
    const argv = ['init', '--no-open', ...line.split(' ').filter(Boolean)];
    return { printed, interrupt: fake.interrupt, ended: runCli(argv, terminal) };
  };
  /** Asserts the exit code, and returns what was printed. */
  const init = async (code: number, line: string, given?: Given) => {
    const { ended, printed } = start(line, given);
    assert.equal(await ended, code, printed());
    return printed();
  };
  const read = (file = 'mindmesh.yaml') => readFileSync(join(dir, file), 'utf8');
  const write = (text: string, file = 'mindmesh.yaml') => writeFileSync(join(dir, file), text);
  return { dir, start, init, read, write, config: () => parse(read()) };
}

/** GitHub with the repository `acme/app`, and no App yet. */
export async function startEnterprise(t: TestContext, options: Partial<GitHubLabOptions> = {}) {
  const repositories = [{ name: 'acme/app', files: { 'README.md': '# App\n' } }];
  const lab = await startGitHubLab({ repositories, ...options });
  const github = await EnterpriseServer.start(lab);
  t.after(async () => {
    await lab.stop();
    github.stop();
  });
  return { lab, github, target: `${github.url}/acme/app --forge github` };
}

export function waitForText(printed: () => string, pattern: RegExp): Promise<string> {
  const probe = () => pattern.exec(printed())?.[0] ?? assert.fail(printed());
  return waitFor(String(pattern), probe, 90_000);
}

/** Opens the printed link, and submits its form to GitHub. Returns the address that GitHub sends the browser back to. */
export async function submitManifest(printed: () => string): Promise<string> {
  const page = await (await fetch(await waitForText(printed, /(?<=Open )http\S+/))).text();
  const [, action = '', value = ''] = /action="(.+?)".*name="manifest" value="(.+?)"/s.exec(page) ?? [];
  const body = new URLSearchParams({ manifest: value.replaceAll('&quot;', '"') });
  const answer = await fetch(action, { method: 'POST', body, redirect: 'manual' });
  return answer.headers.get('location') ?? assert.fail(await answer.text());
}

/** Returns the YAML that `init --alerts` printed for Alertmanager. */
export function readAlertmanagerLines(printed: string) {
  return parse(/^Add this to .*\n((?: {4}.*\n)+)/m.exec(printed)?.[1] ?? assert.fail(printed));
}
