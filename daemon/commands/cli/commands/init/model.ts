import { formatAssumedContext } from '#protocols/display/context-text.ts';
import { hasCode, MeshError } from '#protocols/errors.ts';
import { isKeyRefused, isWorkspaceRefused } from '#roles/ports/models/model-provider.ts';
import type { Config } from '../../../../node/config/config.ts';
import { readEnvironment } from '../../../../node/config/environment.ts';
import { REAL_FILE_SYSTEM } from '../../../../node/config/files.ts';
import { selectVariables } from '../../../../node/config/provider-variables.ts';
import { readSecret } from '../../../../node/config/read-secret.ts';
import { type Secret, SecretRefSchema } from '../../../../node/config/secret.ts';
import type { Variable } from '../../../../node/config/section.ts';
import { findAssumedContexts, probeModels } from '../../../offline/setup.ts';
import { getString, usageError } from '../../args.ts';
import type { InitContext } from './context.ts';
import type { Changes } from './edit-yaml.ts';
import { parseWebUrl } from './repository-address.ts';

interface ModelAnswer {
  readonly changes: Changes;
  /** If undefined, the configured key is used. */
  readonly key?: Secret;
}

const KEY_OPTION = 'model-key-file';
const WORKSPACE_OPTION = 'model-workspace';
const KEY_FILE = 'model-key';
const SLOW_PROBE_MS = 5_000;
/** The name of a Kubernetes Service. */
const SERVICE_HOST = /\.svc(\.|$)/;

/**
 * Tests the model, and saves it if it responds.
 * @param isConnected whether an earlier run has already asked for a model
 * @param isOnlyAlerts whether the node has no forge
 * @returns the keys whose values were taken from variables
 */
export async function setUpModel(
  context: InitContext,
  isConnected: boolean,
  isOnlyAlerts: boolean,
): Promise<readonly string[]> {
  const { args, files, checklist } = context;
  const { settings, sources } = await files.load();
  const { model } = settings;
  const lastingSources = files.service ? ['file', 'environment'] : ['file'];
  const isConfigured = ['enabled', 'apiKey', 'baseUrl', 'providers'].some((key) =>
    lastingSources.includes(sources.get(`model.${key}`)?.from ?? ''),
  );
  const shell: ModelAnswer = isConfigured
    ? { changes: {} }
    : await readShellModel(context, readShellServer(context), ({ key }) => key.startsWith('model.'));
  const isKnown = isConfigured || shell.key !== undefined || 'model.baseUrl' in shell.changes;
  const [provider, url, name] = ['provider', 'model-url', 'model'].map((option) => getString(args, option));
  const isOff = model.enabled === 'off';
  const isNamed = provider !== undefined || url !== undefined;
  const isSame = !isNamed || (!isOff && url === model.baseUrl && (provider ?? model.provider) === model.provider);
  const staysWithout = (isOff || (isConnected && !isKnown)) && !isNamed && args[KEY_OPTION] === undefined;
  const answer = staysWithout
    ? undefined
    : await (isKnown && isSame ? withGivenKey(context, shell) : askModel(context));
  if (answer === undefined) {
    // Alerts are diagnosed without a model too, and `off` keeps `status` from asking for one.
    const isDeclined = isOnlyAlerts && !staysWithout;
    if (isDeclined || (provider === 'none' && isKnown)) await files.save({ 'model.enabled': 'off' });
    const fix = `Add one with: ${files.command} --provider openai`;
    if (isOnlyAlerts) checklist.tick('No model is used: the leads from Kubernetes are the diagnosis', fix);
    else checklist.warn('No model is configured: reviews use only the fixed rules', fix);
    return [];
  }
  const changes: Changes = {
    ...answer.changes,
    ...(await findWorkspace(context, answer.changes)),
    ...(isOff && { 'model.enabled': undefined }),
    ...(name && { 'model.name': name }),
  };
  const key = await tryAndSave(context, { changes, key: answer.key });
  const adopted = Object.keys(shell.changes).filter((each) => shell.changes[each] === changes[each]);
  return key !== undefined && key === shell.key ? [...adopted, 'model.apiKey'] : adopted;
}

/**
 * The node may be started where this shell's variables are not set.
 * @param server changes that select the server which the variables must be meant for
 */
async function readShellModel(
  { terminal, files }: InitContext,
  server: Changes,
  isWanted: (variable: Variable) => boolean,
): Promise<ModelAnswer> {
  const { settings, sources } = await files.load();
  const model = { ...settings.model };
  if ('model.provider' in server)
    model.provider = /^anthropic$/i.test(`${server['model.provider']}`) ? 'anthropic' : 'openai';
  if ('model.baseUrl' in server) model.baseUrl = server['model.baseUrl']?.toString();
  const applying = selectVariables(model, terminal, (key) => !(key in server) && sources.get(key)?.from === 'file');
  const variables = readEnvironment(terminal, applying.filter(isWanted)).settings;
  const { 'model.apiKey': ref, ...changes } = Object.fromEntries(variables.map(({ key, value }) => [key, value]));
  if (ref === undefined) return { changes };
  const options = { files: REAL_FILE_SYSTEM, form: 'token' } as const;
  return { changes, key: await readSecret('model.apiKey', SecretRefSchema.parse(ref), terminal, options) };
}

/** The settings of a service are loaded without this shell's variables. */
function readShellServer({ terminal }: InitContext): Changes {
  const server = readEnvironment(terminal).settings.filter(({ key }) =>
    ['model.provider', 'model.baseUrl'].includes(key),
  );
  return Object.fromEntries(server.map(({ key, value }) => [key, value]));
}

async function findWorkspace(context: InitContext, server: Changes): Promise<Changes> {
  const given = getString(context.args, WORKSPACE_OPTION);
  if (given !== undefined) return { 'model.workspace': given };
  return (await readShellModel(context, server, ({ key }) => key === 'model.workspace')).changes;
}

async function withGivenKey({ args, questions }: InitContext, answer: ModelAnswer): Promise<ModelAnswer> {
  if (args[KEY_OPTION] === undefined) return answer;
  return { ...answer, key: await questions.askSecret(KEY_OPTION, 'API key of the model') };
}

/** Drops the key and model name of a previous server, so that a key is never sent to the wrong server. */
async function askModel(context: InitContext): Promise<ModelAnswer | undefined> {
  const { args, questions } = context;
  const server =
    getString(args, 'model-url') ??
    (await questions.ask({
      option: 'provider',
      text: 'Model (openai, anthropic, none, or the URL of an OpenAI-compatible server)',
      fallback: 'openai',
      parse: (answer) => {
        if (['openai', 'anthropic', 'none'].includes(answer) || parseWebUrl(answer)) return answer;
        throw usageError('expected openai, anthropic, none, or a URL like http://localhost:11434/v1');
      },
    }));
  if (server === 'none') return undefined;
  const isOwn = server !== 'openai' && server !== 'anthropic';
  const name = isOwn && (await questions.ask({ option: 'model', text: 'Model name', fallback: '', parse: String }));
  const provider = isOwn ? getString(args, 'provider') : server;
  const changes = {
    'model.provider': provider,
    'model.baseUrl': isOwn ? server : undefined,
    'model.name': name || undefined,
    'model.apiKey': undefined,
    ...(provider !== 'anthropic' && { 'model.workspace': undefined }),
  };
  const readsShell = provider === 'anthropic' && args[KEY_OPTION] === undefined;
  const shell = readsShell ? await readShellModel(context, changes, (each) => each.isAnthropic === true) : undefined;
  const text = isOwn ? 'API key, if the server requires one' : `API key of ${server}`;
  const key = shell?.key ?? (await questions.askSecret(KEY_OPTION, text));
  if (key === undefined && !isOwn) {
    const fix = `Pass the key with --${KEY_OPTION} or ${server.toUpperCase()}_API_KEY, or use --provider none to run without a model.`;
    throw new MeshError('usage', { problem: `${server} requires an API key` }, { fix });
  }
  return { changes, key };
}

/** @returns the new key that was accepted */
async function tryAndSave(context: InitContext, answer: ModelAnswer): Promise<Secret | undefined> {
  const { files, questions, checklist, signal } = context;
  const { key } = answer;
  const changes = { ...answer.changes, ...(key && { 'model.apiKey': files.secretRef(KEY_FILE) }) };
  const save = async () => {
    if (key) await files.saveSecret(KEY_FILE, key.reveal());
    await files.save(changes);
  };
  const { baseUrl = '', apiKey, providers } = (await files.load(changes)).settings.model;
  const lacksKey = files.lacksSecret(key ? undefined : apiKey, ...providers.map((each) => each.apiKey));
  if (lacksKey || (files.cluster && SERVICE_HOST.test(URL.parse(baseUrl)?.hostname ?? ''))) {
    await save();
    checklist.warn(
      `The model was not tested, because ${lacksKey ? 'its key is not in this directory' : 'only Pods reach it'}`,
      'After the install, `mindmesh doctor` tests it.',
    );
    return key;
  }
  const model = await loadModel(context, { changes, key });
  let names: readonly string[];
  const waiting = { blockers: ['Waiting for the model to answer a test prompt'] };
  const progress = setTimeout(() => checklist.show(waiting), SLOW_PROBE_MS);
  try {
    names = await probeModels(model, signal).finally(() => clearTimeout(progress));
  } catch (error) {
    if (!hasCode(error, 'model-refused') && !hasCode(error, 'model-unavailable')) throw error;
    // Some servers quote the key that they reject.
    const problem = key ? error.message.replaceAll(key.reveal(), '***') : error.message;
    if (isWorkspaceRefused(error)) {
      const workspace = await askWorkspace(context, problem);
      return tryAndSave(context, { changes: { ...changes, 'model.workspace': workspace }, key });
    }
    const isRepeated = questions.canRepeat(KEY_OPTION) && isKeyRefused(error);
    if (isRepeated) checklist.warn(problem);
    const other = isRepeated && (await questions.askSecret(KEY_OPTION, 'Another API key'));
    if (other) return tryAndSave(context, { changes, key: other });
    const fix = `Check --${KEY_OPTION}, --model-url and --model, and run the command again.`;
    throw new MeshError('setup-failed', { problem, fix });
  }
  await save();
  if (names.length === 0) checklist.warn('No model is configured: set model.apiKey or model.baseUrl');
  else checklist.tick(`The model responds: ${names.join(', ')}`);
  const place = files.isHelm ? `settings.shared of ${files.file}` : files.file;
  for (const assumed of await findAssumedContexts(model)) checklist.warn(formatAssumedContext({ ...assumed, place }));
  return key;
}

/** @throws MeshError `setup-failed` without an answer */
async function askWorkspace({ args, questions, checklist }: InitContext, problem: string): Promise<string> {
  if (questions.isInteractive && args[WORKSPACE_OPTION] === undefined) {
    checklist.warn(problem);
    const text = 'Workspace ID (Settings > Workspaces in the Claude Console)';
    const workspace = await questions.ask({ option: WORKSPACE_OPTION, text, parse: String });
    if (workspace !== '') return workspace;
  }
  const fix = `Pass the workspace’s ID (wrkspc_…) with --${WORKSPACE_OPTION} or ANTHROPIC_WORKSPACE_ID, and run the command again.`;
  throw new MeshError('setup-failed', { problem, fix });
}

async function loadModel({ files }: InitContext, { changes, key }: ModelAnswer): Promise<Config['model']> {
  const { apiKey: ref, providers: listed, ...model } = (await files.load(changes)).settings.model;
  const apiKey = key ?? (ref && (await files.readSecret('model.apiKey', ref, 'token')));
  const providers: Config['model']['providers'][number][] = [];
  // One at a time, because reading as the service's user changes the whole process.
  for (const { apiKey: own, ...provider } of listed)
    providers.push({ ...provider, ...(own && { apiKey: await files.readSecret('model.providers', own, 'token') }) });
  return { ...model, ...(apiKey && { apiKey }), providers };
}
