import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { ConfigRow, EventLine } from '#protocols/api/operator.ts';
import { hasCode } from '#protocols/errors.ts';
import type { Kind } from '#protocols/events/event.ts';
import { repositoryKey } from '#protocols/repositories/repository-pattern.ts';
import { CONFIG_FILE } from '../../../../node/config/load.ts';
import { buildConfigRows } from '../../../../node/config/view.ts';
import { describeArrival } from '../../../offline/setup.ts';
import { OperatorClient } from '../../client/client.ts';
import { checkAnswered } from './answer-state.ts';
import type { StepState } from './checklist.ts';
import type { InitContext } from './context.ts';
import { FORGE_NAMES, type ForgePlan, toMeshNames } from './forge-plan.ts';

/** Events to which a person expects a response. */
const KINDS: readonly Kind[] = ['pr_created', 'pr_updated', 'review_started', 'pr_commented', 'issue_opened'];
const MAX_LISTED_EVENTS = 200;
const MAX_EXPLAINED_EVENTS = 10;
/** Sections that decide whether an event is answered. */
const SETUP_KEY = /^(github|gitea|ingest|effects|model|tools|alerts|notices)\./;
const RELOADED_KEY = 'ingest.poll.repositories';

/** Returns a command line that uses this configuration file. */
export function formatCommand(name: string, file: string, cwd: string): string {
  return `mindmesh ${name}${file === join(cwd, CONFIG_FILE) ? '' : ` --config ${file}`}`;
}

/** Checks whether the node runs with the current file, or must be started or restarted. */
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
    if (stale.length > 0) return { blockers: ['The node picks up the new repositories within seconds.'] };
    const { name, ready } = await client.status();
    return ready
      ? { done: `Node "${name}" is running with this configuration` }
      : withConcerns(client, ['The node is running, but not ready yet.']);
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
  if (plans.length === 0) return;
  await checklist.waitFor('the first event', async () => {
    const events = await listEvents();
    const first = events.findLast(({ eventId }) => describeArrival(eventId) === 'webhook') ?? events.at(-1);
    if (first !== undefined) {
      const way = describeArrival(first.eventId);
      for (const plan of plans.filter((each) => way === 'polling' && each.webhookUrl !== undefined))
        checklist.warn(
          'The event arrived by polling, so the webhook may not be working',
          ...listWebhookHints(plan, port),
        );
      return { done: `Received an event by ${way}: ${first.subject}` };
    }
    return withConcerns(client, [
      invitation,
      ...plans.flatMap((plan) =>
        plan.polls ? ['The node picks it up at its next poll.'] : listWebhookHints(plan, port),
      ),
    ]);
  });
  await checklist.waitFor('the first response', async () => {
    const events = (await listEvents()).slice(0, MAX_EXPLAINED_EVENTS);
    const views = await Promise.all(events.map(({ eventId }) => client.explain(eventId)));
    const subjects = await Promise.all(
      [...new Set(views.map(({ subject }) => subject))].map((subject) => client.subject({ subject })),
    );
    const withFindings = subjects.filter(({ findings }) => findings.some(({ state }) => state === 'open'));
    const states = views.flatMap(
      (view) =>
        checkAnswered(
          view,
          effects,
          withFindings.some(({ subject }) => subject === view.subject),
        ) ?? [],
    );
    const state = states.find((each) => 'done' in each) ??
      states[0] ?? { blockers: ['The event was not routed to any general.', invitation] };
    return 'done' in state ? state : withConcerns(client, state.blockers);
  });
}

function isFrom(plan: ForgePlan, { type, repository }: EventLine): boolean {
  const names = toMeshNames(plan).map(repositoryKey);
  return type.startsWith(`com.${plan.forge}.`) && (names.length === 0 || names.includes(repositoryKey(repository)));
}

function listWebhookHints({ forge }: ForgePlan, port: number): string[] {
  return [
    `Make sure that the webhook URL reaches port ${port} on this machine. The webhook’s page on ${FORGE_NAMES[forge]} lists each delivery.`,
    ...(forge === 'gitea'
      ? ['If the address is private, add it to [webhook] ALLOWED_HOST_LIST in Gitea’s configuration.']
      : []),
  ];
}

async function withConcerns(client: OperatorClient, blockers: readonly string[]): Promise<StepState> {
  const { concerns } = await client.status();
  return { blockers: [...blockers, ...concerns.map(({ level, problem, fix }) => `${level}: ${problem}. ${fix}`)] };
}
