import type { Called, Json, ModelServer, Said } from '../model-servers/model-server.ts';
import { call, findLead, readPrompts, readToolResults, startMeteredModel } from './detective.ts';

/** How bash reports an error: the file, the line, and the expression. */
const ERROR = /(\S+): line (\d+): ([^:]+): /;
const PULL_REQUEST = /pull request #(\d+) .* from (\w+) to (\w+)/g;

/**
 * Starts a model that knows no commit, pull request or file. It follows a rollout to its pull requests, and blames the
 * one that added the failing expression. It also tries each file that the log names, in each repository that it hears of.
 */
export function startRolloutTracer(): Promise<ModelServer> {
  return startMeteredModel((_, body) => think(body));
}

function think(body: Json): Said {
  const prompts = readPrompts(body);
  const results = readToolResults(body);
  const readAll = (tool: string) => results.filter(({ name }) => name === tool).map(({ text }) => text);
  const read = (tool: string) => readAll(tool).join('\n');
  const { namespace, service } = findLead(prompts) ?? {};
  const [, from, to] = /commit was (\w+), is (\w+)/.exec(read('kube_rollouts')) ?? [];
  const pods = new Set(read('kube_list').match(new RegExp(`\\b${service}-\\w+-\\w+`, 'g')));
  const pulls = [...read('code_changes').matchAll(PULL_REQUEST)];
  const paths = [...new Set(read('kube_logs').match(/\b\w+\/\w+\.sh\b/g))];
  const rumoured = /See also ([\w./-]+)/.exec(prompts)?.[1];
  const turns: readonly (readonly Called[])[] = [
    [call('kube_rollouts', { namespace, name: service }), call('kube_list', { kind: 'pods', namespace })],
    [...[...pods].map((pod) => call('kube_logs', { namespace, pod })), call('code_changes', { from, to })],
    pulls.map(([, , base, head]) => call('code_diff', { from: base, to: head })),
    [
      ...paths.map((path) => call('code_read', { commit: to, path })),
      ...paths.map((path) => call('code_read', { repository: rumoured, commit: 'HEAD', path })),
      call('code_grep', { commit: to, pattern: '#' }),
    ],
  ];
  const calls = turns.find(([first]) => first !== undefined && readAll(first.name).length === 0);
  if (calls !== undefined) return { calls };

  const [error, path, line, expression] = ERROR.exec(read('kube_logs')) ?? [];
  const isAdded = (text: string) => /^[\d ]*\+/.test(text) && expression !== undefined && text.includes(expression);
  const guilty = pulls[readAll('code_diff').findIndex((diff) => diff.split('\n').some(isAdded))];
  const change = guilty
    ? { cause: 'code', reason: 'It added the expression.', pullRequest: Number(guilty[1]), path, line: Number(line) }
    : { cause: 'unknown', reason: 'No diff adds the expression.' };
  const findings = [{ severity: 'high', title: 'An expression fails', detail: error ?? 'No log says which.' }];
  const recommendations = ['Roll back.'];
  return { value: { summary: `${service} fails.`, findings, recommendations, confidence: 0.8, labels: [], change } };
}
