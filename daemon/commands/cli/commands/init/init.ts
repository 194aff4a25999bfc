import { dirname } from 'node:path';
import { formatDuration, parseDuration } from '#protocols/settings/units.ts';
import { DAY_MS, HOUR_MS } from '#protocols/time.ts';
import type { Settings } from '../../../../node/config/config.ts';
import { readFlags } from '../../../../node/config/flags.ts';
import { onlyLends } from '../../../../node/config/only-lends.ts';
import { resolveArgPath } from '../../../../node/config/paths.ts';
import { listEnabledWrites } from '../../../../node/config/sections/effects.ts';
import { MAX_POLLED_REPOSITORIES } from '../../../../node/config/sections/poll.ts';
import { type Args, getList, getString, isOn, usageError } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import { toLoadOptions } from '../../config-flags.ts';
import { EXIT, REVIEW_EXIT } from '../../exit-codes.ts';
import { useNetwork } from '../../network.ts';
import { sanitize } from '../../output/sanitize.ts';
import { describeAlertmanager } from './alertmanager-lines.ts';
import { offerRepositories, setUpAlerts } from './alerts.ts';
import { setUpChat } from './chat.ts';
import { Checklist } from './checklist.ts';
import { ignoreExistingKeys } from './cluster/ignore-keys.ts';
import {
  checkInstallFiles,
  listInstallSteps,
  prepareInstallFiles,
  writeInstallFiles,
} from './cluster/install-files.ts';
import { setUpTailnet } from './cluster/tailnet.ts';
import { findClusterTarget } from './cluster/target.ts';
import { findValuesFile } from './cluster/values-file.ts';
import type { InitContext } from './context.ts';
import { chooseEffects, type EffectChoice, isInUse } from './effects.ts';
import { awaitFirstAnswer, checkNode, formatCommand } from './first-event.ts';
import {
  FORGE_NAMES,
  type ForgePlan,
  isSetUp,
  listConnectedForges,
  planForges,
  receivesAlerts,
  toMeshNames,
} from './forge-plan.ts';
import { connectApp } from './github-app.ts';
import { restoreAggregator, setUpLender } from './lend.ts';
import { setUpModel } from './model.ts';
import { NodeFiles } from './node-files.ts';
import { optInToOwnSets } from './opt-in.ts';
import { Questions } from './questions.ts';
import { askToken, connectToken } from './token.ts';
import { ISSUE_EFFECTS, listDisabledRoutes } from './unused-routes.ts';

const SECRET_OPTIONS = ['token-file', 'model-key-file', 'chat-token-file', 'chat-app-token-file', 'tailnet-key'];

/** Each step saves its result, so that the next run continues where this one stopped. */
export const run: CommandHandler = async (args, terminal) => {
  const helm = getString(args, 'helm');
  // This comes first, so that no failure leaves a new key where git would commit it.
  if (helm !== undefined) await ignoreExistingKeys(resolveArgPath(dirname(findValuesFile(helm, terminal)), terminal));
  const piped = SECRET_OPTIONS.filter((option) => getString(args, option) === '-').map((option) => `--${option}`);
  if (piped.length > 1 && !terminal.stdin.isTTY)
    throw usageError(`only one of ${piped.join(' and ')} can read standard input`);
  if (isOn(args, 'lend') && (args.helm ?? args.bootstrap) !== undefined)
    throw usageError('--lend sets up a single node: for a cluster, see docs/organisations.md#in-kubernetes');
  useNetwork(terminal);
  const interruption = new AbortController();
  const { signal } = interruption;
  terminal.interrupted().addEventListener('abort', () => interruption.abort());
  const questions = new Questions(args, terminal, interruption);
  const checklist = new Checklist(terminal, readTimeout(args) ?? (questions.isInteractive ? HOUR_MS : 0), signal);
  try {
    const cluster = await findClusterTarget(args, terminal);
    const files = cluster ? NodeFiles.forCluster(cluster) : await NodeFiles.open(args, terminal);
    await setUp({ args, terminal, questions, checklist, signal, files });
    return checklist.isComplete ? EXIT.ok : EXIT.failed;
  } catch (error) {
    // Most answers can be saved only together with a credential.
    const typed =
      questions.typedArguments && `To reuse your answers, add these arguments: ${sanitize(questions.typedArguments)}\n`;
    terminal.stderr.write(
      `${signal.aborted ? '\nInterrupted. Run the command again; completed steps are skipped.\n' : ''}${typed}`,
    );
    if (!signal.aborted) throw error;
    return REVIEW_EXIT.interrupted;
  }
};

async function setUp(context: InitContext): Promise<void> {
  const { args, terminal, files, checklist } = context;
  const { cluster } = files;
  const startedAt = terminal.now();
  if (cluster) await prepareInstallFiles(context, cluster);
  const loaded = await files.load();
  const connected = listConnectedForges(loaded, files.service !== undefined);
  const wanted = await planForges(context, loaded.settings, connected);
  const isFirstRun = !isSetUp(loaded, files.service !== undefined);
  const lacksForge = wanted.length + connected.length === 0;
  const wasLender = connected.length === 0 && onlyLends(loaded.settings);
  const isLender = lacksForge && !isOn(args, 'alerts') && (wasLender || (isFirstRun && isOn(args, 'lend')));
  const isOnlyAlerts = lacksForge && !isLender;
  const addsAlerts = isOn(args, 'alerts') || (isOnlyAlerts && isFirstRun);
  const effects = wanted.length > 0 ? await chooseEffects(context, loaded.settings, connected.length > 0) : undefined;
  // Model flags are saved only after the model has responded.
  const flags = readFlags(toLoadOptions(args, terminal).flags ?? {}, terminal).filter(
    ({ key }) => !key.startsWith('model.'),
  );
  await files.save(Object.fromEntries(flags.map(({ key, value }) => [key, value])));
  const interval = getString(args, 'poll-interval');
  if (interval !== undefined) await files.save({ 'ingest.poll.interval': interval });
  const adopted = await setUpModel(context, !isFirstRun, isOnlyAlerts);
  const plans: ForgePlan[] = [];
  try {
    if (isLender) await setUpLender(context, loaded.settings);
    else if (wasLender) await restoreAggregator(context, loaded.settings);
    if (effects) for (const plan of wanted) plans.push(await connectForge(context, plan, effects));
    if (addsAlerts) await setUpAlerts(context, isFirstRun);
    if (addsAlerts || (receivesAlerts(loaded.settings) && getList(args, 'repository').length > 0))
      await offerRepositories(context, plans);
    await setUpChat(
      context,
      addsAlerts ? loaded.settings.notices.channels.length === 0 : cluster !== undefined && isFirstRun,
    );
    if (cluster) await setUpTailnet(context, isFirstRun);
  } finally {
    // Also after a failure: once a credential is saved, the next run no longer takes the node for a new one.
    if (cluster) await writeInstallFiles(context, cluster, wanted);
    else if (isFirstRun && !isInUse(loaded.settings)) await optInToOwnSets(context);
  }
  if (cluster) await checkInstallFiles(context, cluster);

  for (const { name, key } of files.listOverrides().filter(({ key }) => !adopted.includes(key)))
    checklist.warn(
      `${name} overrides ${key} in the file`,
      'If the values differ, start the node without this variable.',
    );
  for (const key of files.newKeys)
    checklist.tick(`Saved the key ${key}, which the Pods get within two minutes after you store it`);
  const isChanged = files.hasChanged || checklist.hasChanges;
  const { settings } = await files.load();
  const writes = listEnabledWrites(settings.effects).join(', ') || 'none';
  checklist.tick(`${isChanged ? 'Saved' : 'No changes to'} ${files.file} (effects: ${writes})`);
  if (addsAlerts) await describeAlertmanager(context);

  // The nodes of a cluster start later, and their socket is not on this machine.
  if (cluster === undefined) {
    if (checklist.canWait && !isOn(args, 'no-wait')) await awaitFirstAnswer(context, plans, isChanged ? startedAt : 0);
    else checklist.show(await checkNode(context));
  }
  if (checklist.isComplete) checklist.note('Next:', ...(await listNextSteps(context, settings, plans.length > 0)));
}

async function listNextSteps(
  { files, terminal }: InitContext,
  settings: Settings,
  hasForge: boolean,
): Promise<string[]> {
  const ui = files.service ? 'mindmesh ui' : formatCommand('ui', files.file, terminal.cwd);
  return [
    ...(files.cluster ? await listInstallSteps(files, files.cluster) : [`Run \`${ui}\` to open the dashboard.`]),
    ...(hasForge ? listForgeSteps(files, settings) : []),
  ];
}

function listForgeSteps(files: NodeFiles, settings: Settings): string[] {
  const off = listDisabledRoutes(settings);
  return [
    'Comment `/mindmesh review` on any open pull request to start a review.',
    ...(settings.effects.checks === 'on'
      ? ['To block merges, require the `mindmesh` check in branch protection.']
      : []),
    ...describeIssues(files, settings),
    ...(off.length > 0
      ? [`These routes are disabled: ${off.join(', ')}. The configuration file explains how to enable them.`]
      : []),
  ];
}

/** Says how to add issues, if `init` has disabled their routes for a missing effect. */
function describeIssues({ command }: NodeFiles, settings: Settings): string[] {
  const [off, enabled] = [listDisabledRoutes(settings), listEnabledWrites(settings.effects)];
  const wanted = [...new Set([...enabled, ...ISSUE_EFFECTS])];
  if (!off.includes('issue-opened') || wanted.length === enabled.length) return [];
  const hasAlerts = settings.ingest.alertmanager.secrets.length > 0;
  const isOnlyReviewing = !hasAlerts && off.includes('issue-sorted') && off.includes('pull-request-closed');
  const drafts = settings.reviews.drafts === false ? ' that are not drafts' : '';
  const state = isOnlyReviewing ? `only reviews pull requests${drafts}` : 'does not answer issues';
  return [
    `This install ${state}. To have issues answered and built, run \`${command} --effects ${wanted.join(',')}\`.`,
  ];
}

async function connectForge(context: InitContext, plan: ForgePlan, effects: EffectChoice): Promise<ForgePlan> {
  const { github, gitea } = (await context.files.load()).settings;
  const token = await askToken(context, plan);
  const isApp = plan.forge === 'github' && (github.app !== undefined || (token === undefined && !plan.isConnected));
  if (isApp && token !== undefined) throw usageError('this node has a GitHub App, so it would ignore a token');
  const credential = plan.forge === 'gitea' ? gitea.token : (github.app?.privateKey ?? github.token);
  if (token === undefined && context.files.lacksSecret(credential)) return saveUntested(context, plan, effects);
  const connected = await (isApp ? connectApp(context, plan, effects) : connectToken(context, plan, effects, token));
  const interval = formatDuration((await context.files.load()).settings.ingest.poll.interval);
  if (plan.polls)
    context.checklist.tick(`Polling is configured, every ${interval}: ${toMeshNames(connected).join(', ')}`);
  else if (plan.forge === 'gitea')
    context.checklist.warn(
      'Gitea sends each webhook only once, so without polling the node loses any that it misses',
      `To poll up to ${MAX_POLLED_REPOSITORIES} repositories as well: ${context.files.command} ${plan.siteUrl}/OWNER/NAME`,
    );
  return connected;
}

async function saveUntested(
  { files, checklist }: InitContext,
  plan: ForgePlan,
  effects: EffectChoice,
): Promise<ForgePlan> {
  await files.save({ ...plan.changes, ...effects.changes });
  const cause = `the credential for ${FORGE_NAMES[plan.forge]} is not in this directory`;
  if (plan.webhookUrl !== undefined || (!plan.polls && plan.repositories.length > 0))
    checklist.fail(`No webhook was added, because ${cause}`, 'Add --poll, or run this command where the keys are.');
  else
    checklist.warn(
      `The repositories were not tested, because ${cause}`,
      'After the install, `mindmesh doctor` tests them.',
    );
  return plan;
}

function readTimeout(args: Args): number | undefined {
  const text = getString(args, 'timeout');
  if (text === undefined) return undefined;
  const ms = parseDuration(text);
  if (ms === undefined || ms > DAY_MS) throw usageError('--timeout takes a duration like 90s or 10m, at most 24h');
  return ms;
}
