import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { runCli } from '../../../../../daemon/commands/cli/cli.ts';
import type { Terminal } from '../../../../../daemon/commands/cli/terminal.ts';
import type { BacktestView } from '../../../../../protocols/api/backtest.ts';
import { answerCheck } from '../../../../fakes/findings-check.ts';
import { GeneratedHistory } from '../../../../support/generated-history.ts';
import {
  type Asked,
  type Dialect,
  type Mind,
  Refusal,
  type Said,
  startModelServer,
} from '../../../../support/model-servers/model-server.ts';
import { openAi } from '../../../../support/model-servers/openai.ts';
import { fakeTerminal } from '../cli/fake-terminal.ts';

interface Script {
  review: Mind;
  check: Mind;
  judge: Mind;
  /** Whether the server rejects a request with this body. */
  refuses: (body: string) => boolean;
}

export function answerReview(...findings: readonly object[]): Said {
  return { value: { summary: 'Read.', findings, recommendations: [], confidence: 0.9 } };
}

export function answerJudge(remark: string, isBugOfChange = true): Said {
  return { value: { reason: 'The fix shows it.', isBugOfChange, remark } };
}

function hasField({ schema }: Asked, name: string): boolean {
  return Object.hasOwn(Object(schema?.properties), name);
}

/** An empty history, a model server whose script a test may change, and the command in this process. */
export async function startRig(t: TestContext, given: Partial<Script> = {}) {
  const history = new GeneratedHistory();
  t.after(() => history[Symbol.dispose]());
  const script: Script = {
    review: () => answerReview(),
    check: ({ text }) => ({ value: answerCheck(text) }),
    judge: () => answerJudge('none'),
    refuses: () => false,
    ...given,
  };
  const asked = { reviewers: [] as string[], judge: [] as string[] };
  const dialect: Dialect = async (request, mind) => {
    if (script.refuses(JSON.stringify(request.body))) throw new Refusal(401, { error: { message: 'Not today' } });
    return openAi(request, mind);
  };
  const server = await startModelServer(dialect, (question) => {
    const isJudge = hasField(question, 'isBugOfChange');
    asked[isJudge ? 'judge' : 'reviewers'].push(question.text);
    if (hasField(question, 'verdicts')) return script.check(question);
    return isJudge ? script.judge(question) : script.review(question);
  });
  t.after(() => server.close());
  const home = join(history.root, 'home');
  mkdirSync(home);
  const bare = { PATH: process.env.PATH ?? '', HOME: home, GIT_CONFIG_NOSYSTEM: '1' };
  const env = { ...bare, OPENAI_API_KEY: 'key', OPENAI_BASE_URL: server.url };
  const run = async (args: readonly string[], over: Partial<Terminal> = {}) => {
    const terminal = fakeTerminal({ env, cwd: history.dir, stdin: '' });
    const code = await runCli(['backtest', ...args], { ...terminal, ...over });
    return { code, out: terminal.out(), err: terminal.err() };
  };
  const json = async (args: readonly string[], over: Partial<Terminal> = {}) => {
    const { code, out, err } = await run([...args, '--yes', '-o', 'json'], over);
    if (out === '') throw new Error(err);
    return { code, ...(JSON.parse(out) as BacktestView) };
  };
  return { history, script, asked, server, bare, env, run, json };
}

export function listOutcomes({ commits }: BacktestView): string[] {
  return commits.flatMap((commit) => (commit.bugs.length > 0 ? commit.bugs : [commit]).map(({ outcome }) => outcome));
}
