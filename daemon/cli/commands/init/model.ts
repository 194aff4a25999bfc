import { hasCode, MeshError } from '../../../../protocols/errors.ts';
import { isKeyRefused } from '../../../../roles/ports/models/model-provider.ts';
import type { Config } from '../../../config/config.ts';
import { readEnvironment } from '../../../config/environment.ts';
import { REAL_FILE_SYSTEM } from '../../../config/files.ts';
import { readSecret } from '../../../config/read-secret.ts';
import { type Secret, SecretRefSchema } from '../../../config/secret.ts';
import { probeModels } from '../../../offline/setup.ts';
import { getString, usageError } from '../../args.ts';
import type { InitContext } from './context.ts';
import type { Changes } from './edit-yaml.ts';
import { parseWebUrl } from './repository-address.ts';

interface ModelAnswer {
  readonly changes: Changes;
  /** Undefined: the configured one, if any. */
  readonly key?: Secret;
}

const KEY_OPTION = 'model-key-file';
const KEY_FILE = 'model-key';

/**
 * Tries the model, and saves it if it answers.
 * @param isConnected an earlier run has already asked for it
 * @returns the keys whose values were taken from variables
 */
export async function setUpModel(context: InitContext, isConnected: boolean): Promise<readonly string[]> {
  const { args, files, checklist } = context;
  const { settings, sources } = await files.load();
  const { model } = settings;
  const lastingSources = files.service ? ['file', 'environment'] : ['file'];
  const isConfigured = ['enabled', 'apiKey', 'baseUrl', 'providers'].some((key) =>
    lastingSources.includes(sources.get(`model.${key}`)?.from ?? ''),
  );
  const shell: ModelAnswer = isConfigured ? { changes: {} } : await readShellModel(context);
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
    if (provider === 'none' && isKnown) await files.save({ 'model.enabled': 'off' });
    checklist.warn('No model: fixed rules answer', 'Add one with: mindmesh init --provider openai');
    return [];
  }
  const changes: Changes = {
    ...answer.changes,
    ...(isOff && { 'model.enabled': undefined }),
    ...(name && { 'model.name': name }),
  };
  const key = await tryAndSave(context, { changes, key: answer.key });
  const adopted = Object.keys(shell.changes).filter((each) => shell.changes[each] === changes[each]);
  return key !== undefined && key === shell.key ? [...adopted, 'model.apiKey'] : adopted;
}

/** The node may be started where this shell's variables are not set. */
async function readShellModel({ terminal }: InitContext): Promise<ModelAnswer> {
  const variables = readEnvironment(terminal).settings.filter(({ key }) => key.startsWith('model.'));
  const { 'model.apiKey': ref, ...changes } = Object.fromEntries(variables.map(({ key, value }) => [key, value]));
  if (ref === undefined) return { changes };
  const options = { files: REAL_FILE_SYSTEM, form: 'token' } as const;
  return { changes, key: await readSecret('model.apiKey', SecretRefSchema.parse(ref), terminal, options) };
}

async function withGivenKey({ args, questions }: InitContext, answer: ModelAnswer): Promise<ModelAnswer> {
  if (args[KEY_OPTION] === undefined) return answer;
  return { ...answer, key: await questions.askSecret(KEY_OPTION, 'Key of the model') };
}

/** Key and model name of an earlier server are dropped: no key goes to a server that it was not given for. */
async function askModel({ args, questions }: InitContext): Promise<ModelAnswer | undefined> {
  const server =
    getString(args, 'model-url') ??
    (await questions.ask({
      option: 'provider',
      text: 'Model (openai, anthropic, none, or the address of an OpenAI-compatible server)',
      fallback: 'openai',
      parse: (answer) => {
        if (['openai', 'anthropic', 'none'].includes(answer) || parseWebUrl(answer)) return answer;
        throw usageError('the answer is openai, anthropic, none, or an address like http://localhost:11434/v1');
      },
    }));
  if (server === 'none') return undefined;
  const isOwn = server !== 'openai' && server !== 'anthropic';
  const name =
    isOwn && (await questions.ask({ option: 'model', text: 'Name of the model', fallback: '', parse: String }));
  const key = await questions.askSecret(KEY_OPTION, isOwn ? 'Its key, if it needs one' : `API key of ${server}`);
  if (key === undefined && !isOwn) {
    const fix = `Give it with --${KEY_OPTION} or OPENAI_API_KEY, or do without a model: --provider none.`;
    throw new MeshError('usage', { problem: `the models of ${server} need a key` }, { fix });
  }
  const changes = {
    'model.provider': isOwn ? getString(args, 'provider') : server,
    'model.baseUrl': isOwn ? server : undefined,
    'model.name': name || undefined,
    'model.apiKey': undefined,
  };
  return { changes, key };
}

/** @returns the new key that was accepted */
async function tryAndSave(context: InitContext, answer: ModelAnswer): Promise<Secret | undefined> {
  const { files, questions, checklist, signal } = context;
  const { key } = answer;
  const changes = { ...answer.changes, ...(key && { 'model.apiKey': files.secretRef(KEY_FILE) }) };
  let names: readonly string[];
  try {
    names = await probeModels(await loadModel(context, { changes, key }), signal);
  } catch (error) {
    if (!hasCode(error, 'model-refused') && !hasCode(error, 'model-unavailable')) throw error;
    // Some servers quote the key that they refuse.
    const problem = key ? error.message.replaceAll(key.reveal(), '***') : error.message;
    const isRepeated = questions.canRepeat(KEY_OPTION) && isKeyRefused(error);
    if (isRepeated) checklist.warn(problem);
    const other = isRepeated && (await questions.askSecret(KEY_OPTION, 'Another key'));
    if (other) return tryAndSave(context, { changes, key: other });
    const fix = `Check --${KEY_OPTION}, --model-url and --model, and run the command again.`;
    throw new MeshError('setup-failed', { problem, fix });
  }
  if (key) await files.saveSecret(KEY_FILE, key.reveal());
  await files.save(changes);
  if (names.length === 0) checklist.warn('No model: the section `model` has neither a key nor an address');
  else checklist.tick(`The model answers: ${names.join(', ')}`);
  return key;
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
