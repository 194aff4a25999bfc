import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { ConfigRow, EventLine } from '../../../../protocols/api/operator.ts';
import { hasCode } from '../../../../protocols/errors.ts';
import type { Kind } from '../../../../protocols/events/event.ts';
import { repositoryKey } from '../../../../protocols/repositories/repository-pattern.ts';
import { CONFIG_FILE } from '../../../config/load.ts';
import { buildConfigRows } from '../../../config/view.ts';
import { describeArrival } from '../../../offline/setup.ts';
import { OperatorClient } from '../../client/client.ts';
import { judgeAnswer } from './answer-state.ts';
import type { StepState } from './checklist.ts';
import type { InitContext } from './context.ts';
import { FORGE_NAMES, type ForgePlan, toMeshNames } from './forge-plan.ts';

/** Acts after which a person expects an answer. */
const KINDS: readonly Kind[] = ['pr_created', 'pr_updated', 'review_started', 'pr_commented', 'issue_opened'];
const MAX_LISTED_EVENTS = 200;
const MAX_EXPLAINED_EVENTS = 10;
/** Sections that decide whether an event is answered. */
const SETUP_KEY = /^(github|gitea|ingest|effects|model)\./;
const RELOADED_KEY = 'ingest.poll.repositories';

/** Returns a command line that uses this configuration file. */
export function formatCommand(name: string, file: string, cwd: string): string {
  return `mindmesh ${name}${file === join(cwd, CONFIG_FILE) ? '' : ` --config ${file}`}`;
}

/** Says what the node needs to run with the file: nothing, a start or a restart. */
export async function checkNode({ files, terminal }: InitContext): Promise<StepState> {
  const { settings, sources } = await files.load();
  const client = new OperatorClient(settings.node.socket);
  const run = formatCommand('run', files.file, terminal.cwd);
  const restart = files.service ? 'systemctl restart mindmesh' : run;
  try {
    const stale = listStaleKeys(buildConfigRows(settings, sources), await client.config());
    const needsRestart = stale.filter((key) => key !== RELOADED_KEY);
    if (needsRestart.length > 0)
      return { blockers: [`Restart the node to apply ${needsRestart.join(', ')}: ${restart}`] };
    if (stale.length > 0)
      return {
        blockers: [
          'The node reads the new repositories within seconds.',
          `An older version needs a restart: ${restart}`,
        ],
      };
    const { name, ready } = await client.status();
    return ready
      ? { done: `Node "${name}" is running with this configuration` }
      : withConcerns(client, ['It is not ready.']);
  } catch (error) {
    if (!hasCode(error, 'daemon-down')) throw error;
    return {
      blockers: [`Start the node in another terminal: ${files.service ? 'systemctl enable --now mindmesh' : run}`],
    };
  }
}

function listStaleKeys(wanted: readonly ConfigRow[], running: readonly ConfigRow[]): string[] {
  // A restart would not change what variables and flags set.
  const isOverride = (row?: ConfigRow) => /^(\$|--)/.test(row?.source ?? '');
  return wanted
    .filter((row) => {
      const actual = running.find(({ key }) => key === row.key);
      const isInFile = [row, actual].some((each) => each !== undefined && each.source !== 'default');
      if (!SETUP_KEY.test(row.key) || !isInFile || isOverride(row) || isOverride(actual)) return false;
      return !isDeepStrictEqual(JSON.parse(JSON.stringify(row.value)), actual?.value);
    })
    .map(({ key }) => key);
}

/** @param since wall-clock milliseconds; earlier events prove nothing about this setup */
export async function awaitFirstAnswer(
  context: InitContext,
  plans: readonly ForgePlan[],
  since: number,
): Promise<void> {
  const { files, checklist } = context;
  const { node, effects, http } = (await files.load()).settings;
  const client = new OperatorClient(node.socket);
  const { port } = http.aggregator;
  const listEvents = async () =>
    (await client.events({ limit: MAX_LISTED_EVENTS })).filter(
      (event) => event.at >= since && KINDS.includes(event.kind) && plans.some((plan) => isFrom(plan, event)),
    );
  const invitation = `Open a pull request in ${plans.flatMap(toMeshNames)[0] ?? 'a connected repository'}, or comment \`/mindmesh review\` on an open one.`;

  await checklist.waitFor('the node', () => checkNode(context));
  await checklist.waitFor('the first event', async () => {
    const events = await listEvents();
    const first = events.findLast(({ eventId }) => describeArrival(eventId) === 'webhook') ?? events.at(-1);
    if (first !== undefined) {
      const way = describeArrival(first.eventId);
      for (const plan of plans.filter((each) => way === 'polling' && each.webhookUrl !== undefined))
        checklist.warn('Polling was faster than the webhook, which may not work', ...listWebhookHints(plan, port));
      return { done: `An event has arrived by ${way}: ${first.subject}` };
    }
    return withConcerns(client, [
      invitation,
      ...plans.flatMap((plan) => (plan.polls ? ['The node sees it at its next poll.'] : listWebhookHints(plan, port))),
    ]);
  });
  await checklist.waitFor('an answer', async () => {
    const events = (await listEvents()).slice(0, MAX_EXPLAINED_EVENTS);
    const views = await Promise.all(events.map(({ eventId }) => client.explain(eventId)));
    const subjects = await Promise.all(
      [...new Set(views.map(({ subject }) => subject))].map((subject) => client.subject({ subject })),
    );
    const withFindings = subjects.filter(({ findings }) => findings.some(({ state }) => state === 'open'));
    const states = views.flatMap(
      (view) =>
        judgeAnswer(
          view,
          effects,
          withFindings.some(({ subject }) => subject === view.subject),
        ) ?? [],
    );
    const state = states.find((each) => 'done' in each) ??
      states[0] ?? { blockers: ['No general got it.', invitation] };
    return 'done' in state ? state : withConcerns(client, state.blockers);
  });
}

function isFrom(plan: ForgePlan, { type, repository }: EventLine): boolean {
  const names = toMeshNames(plan).map(repositoryKey);
  return type.startsWith(`com.${plan.forge}.`) && (names.length === 0 || names.includes(repositoryKey(repository)));
}

function listWebhookHints({ forge }: ForgePlan, port: number): string[] {
  return [
    `The webhook’s address must lead to port ${port} here; its page at ${FORGE_NAMES[forge]} shows each delivery.`,
    ...(forge === 'gitea' ? ['Gitea calls a private address only if its [webhook] ALLOWED_HOST_LIST names it.'] : []),
  ];
}

async function withConcerns(client: OperatorClient, blockers: readonly string[]): Promise<StepState> {
  const { concerns } = await client.status();
  return { blockers: [...blockers, ...concerns.map(({ level, problem, fix }) => `${level}: ${problem}. ${fix}`)] };
}
