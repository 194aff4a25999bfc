import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { access, chown, constants, lchown, realpath, stat } from 'node:fs/promises';
import { basename, dirname, join, parse } from 'node:path';
import { joinShellWords } from '#lib/shell-words.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import { decodeText } from '#protocols/settings/text.ts';
import { getAtPath } from '#protocols/settings/tree.ts';
import type { Settings } from '../../../../node/config/config.ts';
import { parseConfig } from '../../../../node/config/document.ts';
import { ENVIRONMENT } from '../../../../node/config/environment.ts';
import { exists } from '../../../../node/config/exists.ts';
import { REAL_FILE_SYSTEM } from '../../../../node/config/files.ts';
import { CONFIG_FILE, type LoadedSettings, loadSettings } from '../../../../node/config/load.ts';
import { resolveArgPath } from '../../../../node/config/paths.ts';
import { readSecret } from '../../../../node/config/read-secret.ts';
import type { Secret, SecretRef } from '../../../../node/config/secret.ts';
import type { SecretForm } from '../../../../node/config/secret-text.ts';
import { createFileAtomic, type FileOwner, writeFileAtomic } from '../../../../node/config/write-file.ts';
import { loadPeerId } from '../../../offline/setup.ts';
import type { Args } from '../../args.ts';
import {
  type ConfigTarget,
  getExplicitConfigPath,
  resolveConfigTarget,
  runAsServiceUser,
} from '../../client/service.ts';
import type { Service, Terminal } from '../../terminal.ts';
import { POD_VARIABLES } from './cluster/check-values.ts';
import { SHARED, selectShared } from './cluster/helm-values.ts';
import { HELM_READER, isBlank } from './cluster/helm-yaml.ts';
import { rejectReplacedKey } from './cluster/key-fingerprints.ts';
import { type ClusterTarget, formatNewSettings } from './cluster/target.ts';
import { type Changes, editYaml, type YamlReader } from './edit-yaml.ts';

const NEW_FILE = '# `mindmesh config docs` lists all keys. `mindmesh init` keeps what you add.\n';
/** Sections that are affected by shell variables meant for other programs. */
const SHARED_KEY = /^(github|model)\./;
/** The encodings that `decodeText` reads. */
const ENCODERS: readonly ((text: string) => Buffer)[] = [
  (text) => Buffer.from(text),
  (text) => Buffer.from(`\uFEFF${text}`),
  (text) => Buffer.from(`\uFEFF${text}`, 'utf16le'),
  (text) => Buffer.from(`\uFEFF${text}`, 'utf16le').swap16(),
];

/** The configuration file of a node or a cluster, and the secrets beside it. */
export class NodeFiles {
  readonly file: string;
  readonly service: Service | undefined;
  readonly cluster: ClusterTarget | undefined;
  /** Keys of a Helm install that this run has saved. They reach the cluster without Helm. */
  readonly newKeys: string[] = [];
  readonly #environment: ConfigTarget['environment'];
  readonly #chosenKeys = new Set<string>();
  #hasChanged = false;

  private constructor({ args, environment, service }: ConfigTarget, cluster?: ClusterTarget) {
    this.file = getExplicitConfigPath(args, environment) ?? resolveArgPath(CONFIG_FILE, environment);
    this.service = service;
    this.cluster = cluster;
    this.#environment = environment;
  }

  static forCluster(cluster: ClusterTarget): NodeFiles {
    const args = cluster.installer === 'helm' ? { config: basename(cluster.path) } : {};
    return new NodeFiles({ args, environment: { cwd: cluster.dir, env: POD_VARIABLES } }, cluster);
  }

  /** Opens the configuration that other commands use in this directory. @throws MeshError `not-allowed`, `file-unusable` */
  static async open(args: Args, terminal: Terminal): Promise<NodeFiles> {
    const target = await resolveConfigTarget(args, terminal);
    // The service has none of the variables of this shell.
    const files = new NodeFiles(
      target.service ? await resolveConfigTarget(target.args, { ...terminal, env: {} }) : target,
    );
    const folder = dirname(files.file);
    await access(folder, constants.W_OK).catch((cause: unknown) => {
      const fix = 'Run the command with sudo, or use --config to select a file in a writable directory.';
      throw new MeshError('file-unusable', { file: folder, problem: errorMessage(cause) }, { cause, fix });
    });
    if (files.service === undefined) await files.#preferFile();
    return files;
  }

  get hasChanged(): boolean {
    return this.#hasChanged;
  }

  /** Whether the file is Helm's values, of which the settings are a part. */
  get isHelm(): boolean {
    return this.cluster?.installer === 'helm';
  }

  /** The start of a command line that changes this setup. */
  get command(): string {
    if (this.cluster === undefined) return 'mindmesh init';
    return joinShellWords(['mindmesh', 'init', `--${this.cluster.installer}`, this.cluster.path]);
  }

  /** Loads the settings as they would be with these changes. @throws MeshError `config-invalid` */
  async load(changes: Changes = {}): Promise<LoadedSettings> {
    const edited = editYaml(await this.#readText(), changes, this.#root, this.#reader);
    const text = this.isHelm ? selectShared(edited) : edited;
    const hidden = this.listOverrides([...this.#chosenKeys, ...Object.keys(changes)]);
    const env = { ...this.#environment.env, ...Object.fromEntries(hidden.map(({ name }) => [name, undefined])) };
    const read = async (path: string) => (path === this.file ? Buffer.from(text) : REAL_FILE_SYSTEM.read(path));
    return loadSettings({ env, cwd: this.#environment.cwd, file: this.file, files: { ...REAL_FILE_SYSTEM, read } });
  }

  /** Returns the node's environment variables that override keys, by default the keys that the setup has set. */
  listOverrides(keys: readonly string[] = [...this.#chosenKeys]): { name: string; key: string }[] {
    return ENVIRONMENT.filter(
      ({ name, key, isAnthropic }) => !isAnthropic && keys.includes(key) && this.#environment.env[name],
    );
  }

  /** Applies changes to the current file if the result is valid. The file keeps its owner and mode. */
  async save(changes: Changes): Promise<void> {
    await this.load(changes);
    for (const key of Object.keys(changes)) this.#chosenKeys.add(key);
    await this.saveValues(changes, this.#root);
  }

  /** Applies changes below any path of the file, without checking them. */
  async saveValues(changes: Changes, root: readonly string[] = []): Promise<void> {
    const before = await this.#readText();
    const text = editYaml(before, changes, root, this.#reader);
    if (text === before) return;
    const old = await stat(this.file).catch(() => undefined);
    const path = old === undefined ? this.file : await realpath(this.file);
    const bytes = encodeLike(await REAL_FILE_SYSTEM.read(path), text, this.file);
    await writeFileAtomic(path, bytes, { mode: (old?.mode ?? 0o644) & 0o777, owner: isRoot() ? old : undefined });
    this.#hasChanged = true;
  }

  /** Returns how the configuration refers to a secret that `saveSecret` writes. */
  secretRef(name: string): { readonly file: string } {
    return { file: this.service ? join(dirname(this.file), name) : `${this.#secretsDir}/${name}` };
  }

  /** Creates the secrets directory. Returns it, with the user who runs the node if that may be a different one. */
  async prepareSecrets(): Promise<{ folder: string; owner: FileOwner | undefined }> {
    const base = dirname(this.file);
    const owner = await this.#findNodeUser();
    if (this.service) return { folder: base, owner };
    const folder = join(base, this.#secretsDir);
    const isNew = await createFileAtomic(join(folder, '.gitignore'), '*\n');
    if (isNew && owner)
      for (const path of [join(folder, '.gitignore'), folder]) await chown(path, owner.uid, owner.gid);
    return { folder, owner };
  }

  async saveSecret(name: string, value: string): Promise<{ readonly file: string }> {
    if (this.cluster) rejectReplacedKey(this.cluster, name, value);
    const { folder, owner } = await this.prepareSecrets();
    const [path, content] = [join(folder, name), Buffer.from(`${value.trim()}\n`)];
    const old = await REAL_FILE_SYSTEM.read(path);
    // Written even if unchanged, which repairs its owner and mode.
    await writeFileAtomic(path, content, { owner });
    if (old !== undefined && content.equals(old)) return this.secretRef(name);
    if (this.isHelm) this.newKeys.push(name);
    else this.#hasChanged = true;
    return this.secretRef(name);
  }

  /** Returns the node's peer id. Creates a missing key, for the user who runs the node. */
  async loadPeerId(node: Settings['node']): Promise<PeerId> {
    if (await exists(node.keyFile)) return runAsServiceUser(this.service, () => loadPeerId(node));
    const owner = await this.#findNodeUser();
    const created: string[] = [];
    for (let path = node.keyFile; !(await exists(path)); path = dirname(path)) created.push(path);
    const peer = await loadPeerId(node);
    if (owner) for (const path of created) await lchown(path, owner.uid, owner.gid);
    return peer;
  }

  /** Reads a secret of the loaded settings with the permissions of the node. */
  readSecret(key: string, ref: SecretRef, form: SecretForm): Promise<Secret> {
    return runAsServiceUser(this.service, () =>
      readSecret(key, ref, this.#environment, { files: REAL_FILE_SYSTEM, form }),
    );
  }

  /** Whether one of these secrets is only in the cluster, as in a clone of a Helm install. */
  lacksSecret(...refs: readonly (SecretRef | undefined)[]): boolean {
    return this.cluster?.hasOrg === true && refs.some((ref) => ref?.file !== undefined && !existsSync(ref.file));
  }

  /** The path of the settings in the file. */
  get #root(): readonly string[] {
    return this.isHelm ? SHARED : [];
  }

  get #reader(): YamlReader | undefined {
    return this.isHelm ? HELM_READER : undefined;
  }

  /** Returns the user who runs the node, if root is setting it up. */
  async #findNodeUser(): Promise<FileOwner | undefined> {
    if (!isRoot()) return undefined;
    return this.service ? lookUpUser(this.service.user) : stat(this.file).catch(() => undefined);
  }

  /** Named after the configuration file, which may be in a checkout or next to another node's. Not for the service. */
  get #secretsDir(): string {
    return this.cluster ? 'keys' : `${parse(this.file).name}-secrets`;
  }

  /** Tests must use the file's values, because the node may be started in another shell. */
  async #preferFile(): Promise<void> {
    const { value } = parseConfig(await this.#readText(), this.file);
    for (const { key } of ENVIRONMENT.filter((variable) => SHARED_KEY.test(variable.key))) {
      const inFile = getAtPath(value, key.split('.'));
      if (inFile !== undefined && getAtPath(inFile, ['env']) === undefined) this.#chosenKeys.add(key);
    }
  }

  async #readText(): Promise<string> {
    const bytes = await REAL_FILE_SYSTEM.read(this.file).catch((cause: unknown) => {
      throw new MeshError('config-unreadable', { file: this.file, problem: errorMessage(cause) }, { cause });
    });
    if (bytes === undefined) return this.cluster ? formatNewSettings(this.cluster) : NEW_FILE;
    const text = decodeText(bytes);
    if (this.cluster?.installer !== 'helm' || !isBlank(text)) return text;
    return `${text.replace(/[^\r\n]$/, '$&\n')}${formatNewSettings(this.cluster)}`;
  }
}

/** Encodes a text as the old content of its file. @throws MeshError `file-unusable` if that content would be damaged */
function encodeLike(old: Uint8Array | undefined, text: string, file: string): Buffer {
  if (old === undefined) return Buffer.from(text);
  const encode = ENCODERS.find((each) => each(decodeText(old)).equals(old));
  if (encode) return encode(text);
  const problem = 'it has characters that are neither UTF-8 nor UTF-16';
  throw new MeshError('file-unusable', { file, problem }, { fix: 'Save the file as UTF-8.' });
}

function isRoot(): boolean {
  return process.geteuid?.() === 0;
}

function lookUpUser(user: string): FileOwner {
  const id = (flag: string) => Number(execFileSync('id', [flag, user], { encoding: 'utf8', stdio: 'pipe' }));
  try {
    return { uid: id('-u'), gid: id('-g') };
  } catch (cause) {
    const fix = 'Install the mindmesh package, which creates the user, or select another file with --config.';
    throw new MeshError('setup-failed', { problem: `the service’s user ${user} does not exist`, fix }, { cause });
  }
}
