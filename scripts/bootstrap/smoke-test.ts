import { randomUUID } from 'node:crypto';
import type { AnswersView } from '../../protocols/api/answers.ts';
import type { CheckView } from '../../protocols/api/doctor.ts';
import type { ExplainView, GeneralView, TaskView } from '../../protocols/api/operator.ts';
import { GENERALS, resolveGeneralName } from '../../protocols/generals.ts';
import { PORTS, type RoleName } from '../../protocols/names.ts';
import { mindmesh } from './kubectl.ts';
import { refOf } from './manifest.ts';
import { hasNoModel } from './summary.ts';
import type { ConfiguredNode } from './validate.ts';
import { waitUntil } from './wait.ts';

/**
 * Verifies that the nodes work: generals are offered, one answers a signed webhook, and a Job runs.
 * @returns the parts that could not be verified, and why
 * @throws Error if something does not work
 */
export async function smokeTest(nodes: readonly ConfiguredNode[], orchestrator: ConfiguredNode): Promise<string[]> {
  const withRole = (role: RoleName): ConfiguredNode[] =>
    nodes.filter(({ workload, settings }) => workload.spec.replicas !== 0 && settings.node.roles.includes(role));
  const [aggregator] = withRole('aggregator');
  const [general] = withRole('general');
  const wanted = withRole('general').flatMap(({ settings }) => settings.generals.map(({ name }) => name));
  const offered = await awaitGenerals(wanted, orchestrator);
  const absent = GENERALS.map(({ name }) => name).filter((name) => !offered.includes(name));
  const gaps = absent.length > 0 ? [`No node runs ${absent.join(', ')}, so their tasks stay queued.`] : [];

  // Before the webhook, which would only wait if a key is wrong.
  if (general) report(general, await runDoctor(general));
  const checks = await runDoctor(orchestrator);
  report(orchestrator, checks);

  const recipient = resolveGeneralName(orchestrator.settings.routing.unrouted);
  if (!aggregator?.settings.ingest.github.secrets.length) {
    const polls = aggregator?.settings.ingest.poll.repositories.length;
    gaps.push(
      polls
        ? 'No event was tested, because the repositories are polled: open a pull request.'
        : 'No aggregator accepts GitHub webhooks: create keys/github-webhook-secret.',
    );
  } else if (!offered.includes(recipient)) {
    gaps.push(`The webhook test was skipped, because no node runs ${recipient}.`);
  } else if (!(await sendWebhook(aggregator, orchestrator))) {
    gaps.push('The webhook was accepted, but your routes sent it to no general.');
  }

  if (!['auto', 'kubernetes'].includes(orchestrator.settings.jobs.host)) return gaps;
  const job = checks.find(({ name }) => name === 'Jobs');
  if (job === undefined) return [...gaps, 'No Job was tested, because mindmesh doctor did not report that check.'];
  // A new org has no model yet. The summary reports that.
  const hasRun = job.state === 'ok' || job.code === 'no-model';
  if (!hasRun) {
    const rest = 'Everything else is installed and usable. After the fix, run this script again.';
    throw new Error([`coding agents cannot run: ${job.about}`, job.fix, ...gaps, rest].join('\n'));
  }
  // A Job also starts where agents are not isolated, or where code runs would wait for a workspace.
  const unmet = checks.filter(({ name, state }) => ['NetworkPolicies', 'volumes'].includes(name) && state !== 'ok');
  return [...gaps, ...unmet.map(({ name, about, fix }) => `${name}: ${about}. ${fix}`)];
}

/**
 * Verifies that a cluster that joined answers a question of the home cluster.
 * @returns false if it cannot, because it has no model
 * @throws Error if something does not work
 */
export async function smokeTestJoined(general: ConfiguredNode): Promise<boolean> {
  report(general, await runDoctor(general));
  const { state, answers, eventId } = mindmesh<AnswersView>(general.workload, ['org', 'verify']);
  for (const { from, answer, problem } of answers) console.log(`  ${from}: ${answer?.summary ?? problem}`);
  if (state === 'complete') return true;
  if (state === 'not-done' && hasNoModel(general.settings)) return false;
  throw new Error(`the cluster did not answer a question. Run mindmesh explain ${eventId} for details`);
}

async function awaitGenerals(wanted: readonly string[], { workload }: ConfiguredNode): Promise<string[]> {
  let offered: string[] = [];
  const listPending = (): string[] => {
    const generals = mindmesh<GeneralView[]>(workload, ['generals']);
    offered = generals.filter(({ status }) => status !== 'inactive').map(({ name }) => name);
    const missing = wanted.filter(
      (name) => !generals.some((each) => each.name === name && each.replicas.some(({ live }) => live)),
    );
    return missing.length > 0 ? [missing.join(', ')] : [];
  };
  await waitUntil(listPending, 2, 'no node runs these generals. Are their Pods scaled to zero?');
  return offered;
}

async function runDoctor({ workload }: ConfiguredNode): Promise<CheckView[]> {
  let checks: CheckView[] = [];
  const listPending = (): string[] => {
    const all = mindmesh<CheckView[]>(workload, ['doctor']);
    // The Pod's own results come first. A problem in another cluster must not fail this install.
    checks = all.filter(({ nodes }) => nodes === undefined || nodes[0] === all[0]?.nodes?.[0]);
    return checks.filter(isTransient).map(({ name, about }) => `${name}: ${about}`);
  };
  await waitUntil(listPending, 10, 'mindmesh doctor still reports');
  return checks;
}

/** A Job may have to pull its image, and a node that started before its issuer retries. */
function isTransient(check: CheckView): boolean {
  return check.code === 'job-starting' || (check.name === 'credential' && check.state === 'error');
}

function report({ workload }: ConfiguredNode, checks: readonly CheckView[]): void {
  console.log(`  mindmesh doctor in ${refOf(workload)}`);
  for (const { name, state, about, fix } of checks) {
    console.log(`    ${state.padEnd(8)}${name}: ${about}${fix ? `\n            ${fix}` : ''}`);
  }
  if (checks.some(({ state }) => state === 'error')) {
    throw new Error(
      'the nodes are running, but mindmesh doctor found errors. Fix the errors above, then run this script again',
    );
  }
}

/** Returns false if the event was settled without a task. */
async function sendWebhook(aggregator: ConfiguredNode, { workload }: ConfiguredNode): Promise<boolean> {
  const url = `http://gitlens-aggregator:${PORTS.aggregator}${aggregator.settings.ingest.github.path}`;
  const delivery = randomUUID();
  // No built-in route matches this event, and it has no repository that a general could write to. The id in its action
  // prevents a cached answer.
  const payload = JSON.stringify({
    action: `check_${delivery.slice(0, 8)}`,
    sender: { login: 'bootstrap-org', type: 'User' },
  });
  const emit = ['emit', '-', '--event=mindmesh_install', `--delivery=${delivery}`, `--url=${url}`];
  const send = (): string[] => {
    const { event_id, message } = mindmesh<{ event_id?: string; message: string }>(aggregator.workload, emit, payload);
    return event_id === undefined ? [message] : [];
  };
  await waitUntil(send, 2, `${url} still does not accept a signed webhook`);

  const event = `github:${delivery}`;
  let tasks: TaskView[] = [];
  const listPending = (): string[] => {
    const view = mindmesh<ExplainView>(workload, ['explain', event]);
    tasks = view.tasks;
    if (view.settled !== undefined) return [];
    return [`an answer to ${event}`, ...tasks.flatMap(({ attempts }) => attempts.at(-1)?.error ?? [])];
  };
  await waitUntil(listPending, 5, `no general has answered. Run mindmesh explain ${event} for details`);
  for (const { general, result, dead, state } of tasks) {
    if (result === undefined || result.incomplete !== undefined) {
      const reason = result?.incomplete?.problem ?? result?.degraded ?? result?.incomplete?.cause ?? dead ?? state;
      throw new Error(`${general} did not complete its task: ${reason}. Run mindmesh explain ${event} for details`);
    }
    console.log(
      `  ${general} answered a signed webhook, ${result.engine === 'model' ? `with ${result.model}` : 'with the fixed rules'}`,
    );
  }
  return tasks.length > 0;
}
