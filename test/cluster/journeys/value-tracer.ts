import { call, findLead, readPrompts, readToolResults, startMeteredModel } from '../../support/alerting/detective.ts';
import type { Json, ModelServer, Said } from '../../support/model-servers/model-server.ts';

const PULL_REQUEST = /pull request #(\d+) (.*), from (\w+) to (\w+)/g;
const ANSWER = { findings: [], recommendations: [], labels: [], confidence: 0.9 };

/**
 * Starts a model that knows no commit, pull request or file. It blames the deployed pull request that added the value
 * which the log quotes. Asked about that deployment, it lists the other pull requests. It finds nothing in a review.
 */
export function startValueTracer(): Promise<ModelServer> {
  return startMeteredModel(({ tools }, body) => {
    if (!tools.includes('code_changes')) return { value: { ...ANSWER, summary: 'Nothing to report.' } };
    return readPrompts(body).includes('what else was in that deployment?') ? listOthers(body) : investigate(body);
  });
}

function readResults(body: Json, tool: string): string[] {
  return readToolResults(body).flatMap(({ name, text }) => (name === tool ? text : []));
}

function investigate(body: Json): Said {
  const read = (tool: string) => readResults(body, tool).join('\n');
  const { namespace, service } = findLead(readPrompts(body)) ?? {};
  const [, from, to] = /commit was (\w+), is (\w+)/.exec(read('kube_rollouts')) ?? [];
  const pulls = [...read('code_changes').matchAll(PULL_REQUEST)];
  const calls = [
    [call('kube_rollouts', { namespace, name: service })],
    [call('kube_logs', { namespace, workload: `deployment/${service}` }), call('code_changes', { from, to })],
    pulls.map(([, , , base, head]) => call('code_diff', { from: base, to: head })),
  ].find(([first]) => first !== undefined && read(first.name) === '');
  if (calls !== undefined) return { calls };

  const [error, value] = /\w+: invalid \w+ '(\w+)'/.exec(read('kube_logs')) ?? [];
  const added = new RegExp(`^ *(\\d*) *\\+.*name: (\\w+), value: ${value}\\b`, 'm');
  const diffs = readResults(body, 'code_diff');
  const at = diffs.findIndex((diff) => added.test(diff));
  const [, line, variable] = added.exec(diffs[at] ?? '') ?? [];
  if (variable === undefined)
    return {
      value: { ...ANSWER, summary: 'No cause was found.', change: { cause: 'unknown', reason: 'No diff fits.' } },
    };
  const path = /[\w/-]+\.yaml/.exec(diffs[at] ?? '')?.[0];
  const reason = `The log says “${error}”, and this change sets that value.`;
  const change = { cause: 'code', reason, pullRequest: Number(pulls[at]?.[1]), path, line: Number(line) };
  return { value: { ...ANSWER, summary: `${service} exits at its start, because ${variable} is ${value}.`, change } };
}

function listOthers(body: Json): Said {
  const prompts = readPrompts(body);
  const [, repository, from, to] = /Compared with code_changes: (\S+) from (\w+) to (\w+)/.exec(prompts) ?? [];
  const [changes] = readResults(body, 'code_changes');
  if (changes === undefined) return { calls: [call('code_changes', { repository, from, to })] };
  const suspect = /Suspect: [^#]*#(\d+)/.exec(prompts)?.[1];
  const others = [...changes.matchAll(PULL_REQUEST)].filter(([, number]) => number !== suspect);
  const names = others.map(([, number, about]) => `#${number} ${about}`);
  return { value: { ...ANSWER, summary: `Besides #${suspect}, it contained ${names.join(' and ')}.` } };
}
