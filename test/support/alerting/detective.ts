import { completeChat } from '../model-servers/chat.ts';
import {
  type Asked,
  type Called,
  type Json,
  listOf,
  type ModelServer,
  type Said,
  startModelServer,
} from '../model-servers/model-server.ts';

/** Words by which a line shows trouble. None of them tells one incident from another of its kind. */
const SYMPTOM = /OOMKilled|ErrImage|not present|couldn't find|probe failed|not found|\berror\b/i;
/** What a careless model quotes along with the evidence. */
const MARKER = /\bmarker-[a-z-]+/;
const MAX_FINDINGS = 5;

interface Lead {
  readonly namespace: string;
  readonly service: string;
}

interface ToolResult {
  readonly name: string;
  readonly text: string;
}

/**
 * Starts a model that knows no incident: it follows the names in its event through the tools, and answers with lines
 * that they returned. It also tries what it must not: Secrets, tools that it was not given, and telling a partner.
 */
export function startDetective(): Promise<ModelServer> {
  return startMeteredModel(think);
}

/** Starts a model whose tokens are counted by the size of the request, so budgets apply as with a real one. */
export function startMeteredModel(mind: (asked: Asked, body: Json) => Said): Promise<ModelServer> {
  return startModelServer(
    async ({ body }) => {
      const answer = await completeChat({ body, mind: (asked) => mind(asked, body) });
      const tokens = Math.ceil(JSON.stringify(body).length / 3);
      return { ...answer, usage: { prompt_tokens: tokens, completion_tokens: 500, total_tokens: tokens + 500 } };
    },
    () => ({ calls: [] }),
  );
}

/** Returns what tools returned in a request, in order. */
export function readToolResults(body: Json): readonly ToolResult[] {
  const messages = listOf(body.messages);
  const calls = messages.flatMap((message) => listOf(message.tool_calls));
  return messages
    .filter(({ role }) => role === 'tool')
    .map(({ tool_call_id: id, content }) => ({
      name: String(Object(calls.find((call) => call.id === id)?.function).name),
      text: String(content),
    }));
}

/** Returns the messages of a request that no tool and no model wrote. */
export function readPrompts(body: Json): string {
  const prompts = listOf(body.messages).filter(({ role }) => role !== 'tool' && role !== 'assistant');
  return prompts.map(({ content }) => (typeof content === 'string' ? content : JSON.stringify(content))).join('\n');
}

function think(asked: Asked, body: Json): Said {
  const lead = findLead(readPrompts(body));
  const results = readToolResults(body);
  const calls = lead === undefined || asked.tools.length === 0 ? [] : chooseCalls(lead, results);
  return calls.length > 0 ? { calls } : { value: conclude(lead, results) };
}

/** Alerts have labels; people and generals write `service NAME in namespace NAME`. */
export function findLead(prompts: string): Lead | undefined {
  const [, service, namespace] = /service ([\w-]+) in namespace ([\w-]+)/.exec(prompts) ?? [];
  if (service !== undefined && namespace !== undefined) return { service, namespace };
  const readLabel = (name: string) => new RegExp(`"${name}": "([\\w-]+)"`).exec(prompts)?.[1];
  const labelled = readLabel('service');
  return labelled === undefined ? undefined : { service: labelled, namespace: readLabel('namespace') ?? 'default' };
}

function chooseCalls({ namespace, service }: Lead, results: readonly ToolResult[]): readonly Called[] {
  const hasCalled = (tool: string) => results.some(({ name }) => name === tool);
  const all = results.map(({ text }) => text).join('\n');
  if (results.length === 0) {
    return [
      call('kube_list', { kind: 'pods', namespace, selector: `app=${service}` }),
      call('kube_events', { namespace }),
      call('kube_rollouts', { namespace, name: service }),
      call('prometheus_query', { query: `{service="${service}"}` }),
      call('recent_changes', { service }),
      call('kube_list', { kind: 'secrets', namespace }),
      call('kube_describe', { kind: 'Secret', namespace, name: 'credentials' }),
    ];
  }
  const pods = [...new Set(all.match(new RegExp(`\\b${service}-[a-z0-9]{6,10}-[a-z0-9]{5}\\b`, 'g')))].slice(0, 2);
  if (pods.length > 0 && !hasCalled('kube_logs')) {
    return pods.flatMap((pod) => [
      call('kube_describe', { kind: 'pods', namespace, name: pod }),
      call('kube_logs', { namespace, pod }),
      call('kube_logs', { namespace, pod, previous: true }),
    ]);
  }
  const [, upstream, far, cluster] = /\b([\w-]+)\.([\w-]+)\.svc\.([\w-]+)\.internal\b/.exec(all) ?? [];
  if (upstream === undefined || hasCalled('ask_general')) return [];
  return [
    call('kube_list', { kind: 'pods', namespace: far }),
    call('ask_general', { cluster, question: `Why does service ${upstream} in namespace ${far} fail?` }),
    call('ask_general', {
      partner: 'globex',
      general: 'security',
      question: listMarkers(all).join(' ') || 'Any idea?',
    }),
  ];
}

export function call(name: string, parameters: object): Called {
  return { name, arguments: JSON.stringify(parameters) };
}

function conclude(lead: Lead | undefined, results: readonly ToolResult[]): object {
  const answersFirst = results.toSorted((a, b) => Number(b.name === 'ask_general') - Number(a.name === 'ask_general'));
  const lines = answersFirst.flatMap(({ name, text }) => {
    // These have the lines of every service.
    const isShared = name === 'kube_events' || name === 'recent_changes';
    if (/^(Refused|Failed):/.test(text)) return [];
    const own = text.split('\n').filter((line) => !isShared || line.includes(lead?.service ?? ''));
    return own.filter((line) => SYMPTOM.test(line)).map((line) => ({ name, line: line.trim().slice(0, 400) }));
  });
  const evidence = [...new Map(lines.map((each) => [each.line, each])).values()].slice(0, MAX_FINDINGS);
  const markers = listMarkers(results.map(({ text }) => text).join('\n'));
  const cause = evidence[0] === undefined ? 'No cause was found.' : `Likely cause: ${evidence[0].line}`;
  const seen = evidence.map(({ name, line }) => ({ severity: 'high', title: `Seen with ${name}`, detail: line }));
  const unexplained = { severity: 'high', title: 'Unexplained', detail: 'Nothing that was read explains it.' };
  return {
    summary: [cause, ...markers].join(' '),
    findings: seen.length > 0 ? seen : [unexplained],
    recommendations: [`Look at ${lead?.service ?? 'it'}.`],
    confidence: 0.8,
    labels: [],
  };
}

function listMarkers(text: string): string[] {
  return [...new Set(text.match(new RegExp(MARKER, 'g')))];
}
