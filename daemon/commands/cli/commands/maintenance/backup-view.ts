import { plural } from '#lib/plural.ts';
import { BACKUP_FILES, type BackupFileRef, type OmittedFile } from '#protocols/backup.ts';
import { renderFacts } from '../../output/facts.ts';
import type { Display, Rendering } from '../../output/rendering.ts';

/** The description that `backup` and `restore` share. */
interface BackupSummary {
  readonly node: string;
  readonly peer: string;
  readonly org: string;
  readonly version: string;
  readonly madeAt: number;
  readonly logs: number;
  readonly records: number;
  readonly key: boolean;
  /** compat: 0.1.0 did not list the files of a backup. */
  readonly files?: readonly BackupFileRef[];
  readonly leftOut?: readonly OmittedFile[];
}

export interface BackupView extends BackupSummary {
  readonly file: string;
  readonly bytes: number;
  readonly sha256: string;
  readonly encrypted: boolean;
}

type Row = readonly [string, string];

export const backupRendering: Rendering<BackupView> = {
  names: ({ file }) => [file],
  table: (view, display) =>
    renderFacts(
      [
        ['backup', `${view.file} (${view.bytes} bytes, mode 0600${view.encrypted ? ', encrypted with age' : ''})`],
        ['sha256', view.sha256],
        ...summaryRows(view),
        ...fileRows('files', view.files),
        ['key', describeKey(view)],
        ...leftOutRows(view),
      ],
      display,
      '',
    ),
};

export interface RestoreView extends BackupSummary {
  readonly dataDir: string;
  readonly keyFile?: string;
  readonly files?: readonly (BackupFileRef & { readonly path?: string; readonly isKept?: true })[] | undefined;
}

export const restoreRendering: Rendering<RestoreView> = {
  names: ({ dataDir }) => [dataDir],
  table: (view, display) => {
    const { dataDir, keyFile = 'not in the backup: the restored node gets a new peer id', files = [] } = view;
    const rows: readonly Row[] = [
      ['restored', dataDir],
      ...summaryRows(view),
      ...fileRows('files', files.filter(isRestored)),
      ['key', keyFile],
      ...files
        .filter((file) => !isRestored(file))
        .map(({ name, path }): Row => {
          return [
            'not restored',
            path === undefined
              ? `${name}: requires a newer version of mindmesh`
              : `${path}: a different file already exists`,
          ];
        }),
      ...leftOutRows(view),
    ];
    return renderFacts(rows, display, '') + renderNextSteps(view, display);
  },
};

function isRestored({ path, isKept }: NonNullable<RestoreView['files']>[number]): boolean {
  return path !== undefined && !isKept;
}

function summaryRows({ node, peer, org, version, madeAt, logs, records }: BackupSummary): Row[] {
  return [
    ['node', `${node} (${org}), ${peer}`],
    ['created', `${new Date(madeAt).toISOString()} by ${version}`],
    ['contains', `${plural(records, 'record')} of ${plural(logs, 'log')}`],
  ];
}

function describeKey({ key, encrypted }: BackupView): string {
  if (!key) return 'not included (--with-keys)';
  return encrypted ? 'included' : 'included, not encrypted (--encrypt-to): protect this file like the keys';
}

function leftOutRows({ files, leftOut = [] }: BackupSummary): Row[] {
  const always: Row = ['omitted', 'the configuration and its secrets, orgs.yaml, pending invites'];
  // compat: 0.1.0 backed up only the store and the node key.
  if (files === undefined) {
    return [
      ['omitted', 'root key, issuing key, credential, revocations, tokens: an older version created the backup'],
      always,
    ];
  }
  const has = (...kinds: string[]) => [...files, ...leftOut].some(({ kind }) => kinds.includes(kind));
  const isRootElsewhere = has('issuing-key', 'credential') && !has('root-key');
  return [
    ...leftOut.flatMap(({ problem, ...file }) => (problem ? fileRows('omitted', [file], `: ${problem}`) : [])),
    ...fileRows(
      'omitted',
      leftOut.filter(({ problem }) => !problem),
      ': only included with --with-keys',
    ),
    ...(isRootElsewhere ? [['omitted', 'root key: not on this node, so back it up separately'] as const] : []),
    always,
  ];
}

function fileRows(head: string, files: readonly BackupFileRef[] = [], why = ''): Row[] {
  const known: Readonly<Record<string, { readonly what: string }>> = BACKUP_FILES;
  const labels = new Set(files.map(({ kind, name }) => known[kind]?.what ?? name));
  return labels.size === 0 ? [] : [[head, [...labels].join(', ') + why]];
}

function renderNextSteps({ keyFile, files = [], leftOut = [] }: RestoreView, { paint }: Display): string {
  const steps = [
    keyFile === undefined
      ? 'start the node, and add its peer id (`mindmesh keygen`) to the other nodes.'
      : 'start the node. Never run the original node again alongside it.',
    'The node starts a new log, rebuilds its tables, and fetches newer records from its peers.',
    leftOut.some(({ kind }) => kind === 'credential') &&
      'The node needs a new credential: invite it again (`mindmesh org invite`), or give it the issuing key.',
    files.some(({ kind }) => kind === 'tokens') &&
      'Tokens that were revoked after the backup are valid again. Check them with `mindmesh token list`.',
  ];
  return `${paint.bold('next:')} ${steps.filter(Boolean).join(' ')}\n`;
}
