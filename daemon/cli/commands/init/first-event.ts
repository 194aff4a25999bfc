import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { ConfigRow, EventLine } from '../../../../protocols/api/operator.ts';
import { hasCode } from '../../../../protocols/errors.ts';
import type { Kind } from '../../../../protocols/event.ts';
import { repositoryKey } from '../../../../protocols/repository-pattern.ts';
import { CONFIG_FILE } from '../../../config/load.ts';
import { buildConfigRows } from '../../../config/view.ts';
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

/** Says what the node needs to run with the file: nothing, a start or a restart. */
export async function checkNode({ files, terminal }: InitContext): Promise<StepState> {
  const { settings, sources } = await files.load();
  const client = new OperatorClient(settings.node.socket);
  const run = `mindmesh run${files.file === join(terminal.cwd, CONFIG_FILE) ? '' : ` --config ${files.file}`}`;
  try {
    const stale = findStaleKey(buildConfigRows(settings, sources), await client.config());
    if (stale !== undefined)
      return {
        blockers: [
          `Restart the node, whose ${stale} is outdated: ${files.service ? 'systemctl restart mindmesh' : run}`,
        ],
      };
    const { name, ready } = await client.status();
    return ready
      ? { done: `The node ${name} runs with this configuration` }
      : withConcerns(client, ['It is not ready.']);
  } catch (error) {
    if (!hasCode(error, 'daemon-down')) throw error;
    return {
      blockers: [`Start the node in another terminal: ${files.service ? 'systemctl enable --now mindmesh' : run}`],
    };
  }
}

function findStaleKey(wanted: readonly ConfigRow[], running: readonly ConfigRow[]): string | undefined {
  // A restart would not change what variables and flags set.
  const isOverride = (row?: ConfigRow) => /^(\$|--)/.test(row?.source ?? '');
  return wanted.find((row) => {
    const actual = running.find(({ key }) => key === row.key);
    const isInFile = [row, actual].some((each) => each !== undefined && each.source !== 'default');
    if (!SETUP_KEY.test(row.key) || !isInFile || isOverride(row) || isOverride(actual)) return false;
    return !isDeepStrictEqual(JSON.parse(JSON.stringify(row.value)), actual?.value);
  })?.key;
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
  const listEvents = async () =>
    (await client.events({ limit: MAX_LISTED_EVENTS })).filter(
      (event) => event.at >= since && KINDS.includes(event.kind) && plans.some((plan) => isFrom(plan, event)),
    );
  const invitation = `Open a pull request in ${plans.flatMap(toMeshNames)[0] ?? 'a connected repository'}.`;

  await checklist.waitFor('the node', () => checkNode(context));
  await checklist.waitFor('the first event', async () => {
    const first = (await listEvents()).at(-1);
    if (first !== undefined) return { done: `An event has arrived: ${first.subject}` };
    return withConcerns(client, [
      invitation,
      ...plans.flatMap((plan) => listDeliveryHints(plan, http.aggregator.port)),
    ]);
  });
  await checklist.waitFor('an answer', async () => {
    const events = (await listEvents()).slice(0, MAX_EXPLAINED_EVENTS);
    const views = await Promise.all(events.map(({ eventId }) => client.explain(eventId)));
    const states = views.flatMap((view) => judgeAnswer(view, effects) ?? []);
    const state = states.find((each) => 'done' in each) ??
      states[0] ?? { blockers: ['No general got it.', invitation] };
    return 'done' in state ? state : withConcerns(client, state.blockers);
  });
}

function isFrom(plan: ForgePlan, { type, repository }: EventLine): boolean {
  const names = toMeshNames(plan).map(repositoryKey);
  return type.startsWith(`com.${plan.forge}.`) && (names.length === 0 || names.includes(repositoryKey(repository)));
}

function listDeliveryHints({ forge, polls }: ForgePlan, port: number): string[] {
  if (polls) return ['The node sees it at its next poll.'];
  return [
    `The webhook’s address must lead to port ${port} here; its page at ${FORGE_NAMES[forge]} shows each delivery.`,
    ...(forge === 'gitea' ? ['Gitea calls a private address only if its [webhook] ALLOWED_HOST_LIST names it.'] : []),
  ];
}

async function withConcerns(client: OperatorClient, blockers: readonly string[]): Promise<StepState> {
  const { concerns } = await client.status();
  return { blockers: [...blockers, ...concerns.map(({ level, problem, fix }) => `${level}: ${problem}. ${fix}`)] };
}
