import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import type { LocalReviewView } from '../../../protocols/api/review.ts';
import { releasedDaemon } from '../../../scripts/build/released-daemon.ts';
import { answerCheck } from '../../fakes/findings-check.ts';
import { type Asked, type Dialect, type Mind, startModelServer } from '../../support/model-servers/model-server.ts';
import { openAi } from '../../support/model-servers/openai.ts';

type Files = Readonly<Record<string, string>>;

const KEY = 'key-of-the-test-0123456789';
export const LOGIN = 'export function login(a: string, b: string) {\n  return a == b;\n}\n';
export const STRICT_LOGIN = LOGIN.replace('==', '===');
export const DEFECT = {
  severity: 'high',
  title: 'Loose comparison',
  detail: 'It converts types.',
  where: 'src/login.ts',
  line: 2,
};

export function isCheck({ schema }: Asked): boolean {
  return !Object.hasOwn(Object(schema?.properties), 'findings');
}

export function isAskedAs({ text }: Asked, general: string): boolean {
  return text.includes(`You are ${general}-general`);
}

export function answerWith(findings: readonly object[]) {
  return { value: { summary: 'Read.', findings, recommendations: [], confidence: 0.9 } };
}

/** The code reviewer finds these, the others nothing, and the check lets all stand. */
export function finding(...findings: readonly object[]): Mind {
  return (asked) =>
    isCheck(asked) ? { value: answerCheck(asked.text) } : answerWith(isAskedAs(asked, 'code-review') ? findings : []);
}

/** A machine with git, the bundled program and a model server, and nothing else. */
export async function startRig(t: TestContext, mind: Mind = finding(DEFECT), dialect: Dialect = openAi) {
  const home = realpathSync(mkdtempSync(join(tmpdir(), 'mindmesh-e2e-')));
  t.after(() => rmSync(home, { recursive: true, force: true }));
  const [root, tmp] = [join(home, 'app'), join(home, 'tmp')];
  for (const each of [root, tmp]) mkdirSync(each);
  const asked: Asked[] = [];
  // The dialects know one key, which is too short to be masked.
  const withKey: Dialect = ({ headers, ...request }, answer) =>
    dialect({ ...request, headers: { authorization: headers.authorization?.replace(KEY, 'key') } }, answer);
  const server = await startModelServer(withKey, (question) => {
    asked.push(question);
    return mind(question);
  });
  t.after(() => server.close());
  const bare = { PATH: process.env.PATH ?? '', HOME: home, TMPDIR: tmp, GIT_CONFIG_NOSYSTEM: '1' };
  const env = { ...bare, OPENAI_API_KEY: KEY, OPENAI_BASE_URL: server.url };
  const daemon = await releasedDaemon();
  const identity = ['-c', 'user.name=Alice', '-c', 'user.email=alice@example.com'];
  const git = (...args: string[]) =>
    execFileSync('git', [...identity, ...args], { cwd: root, env: bare, encoding: 'utf8', stdio: 'pipe' });
  git('init', '-q', '-b', 'main');
  const write = (files: Files, folder = root) => {
    for (const [path, content] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), content);
    }
  };
  const commit = (files: Files, message = 'Change') => {
    write(files);
    git('add', '-A');
    git('commit', '-q', '-m', message);
  };
  const start = (args: readonly string[], options: { cwd?: string; env?: Files } = {}) => {
    const all = [...daemon.args, 'review', ...args];
    const child = spawn(daemon.command, all, { cwd: root, env, ...options, stdio: ['ignore', 'pipe', 'pipe'] });
    t.after(() => child.kill('SIGKILL'));
    const ended = Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
    return { child, ended: ended.then(([out, err, [code]]) => ({ code: Number(code), out, err })) };
  };
  const review = (...args: Parameters<typeof start>) => start(...args).ended;
  const json = async (...[args, options]: Parameters<typeof start>) => {
    const { code, out, err } = await review([...args, '-o', 'json'], options);
    if (out === '') throw new Error(err);
    return { code, ...(JSON.parse(out) as LocalReviewView) };
  };
  const prompts = () => asked.map((each) => each.text).join('\n');
  const leftovers = () => readdirSync(tmp).filter((name) => name.startsWith('mindmesh-review'));
  return { home, root, bare, env, daemon, server, asked, git, write, commit, start, review, json, prompts, leftovers };
}
