import { BACKUP_FILES, type FileInBackup, type LeftOut } from '../../../protocols/backup.ts';
import { facts } from '../output/facts.ts';
import type { Display, Rendering } from '../output/rendering.ts';
import { plural } from '../output/words.ts';

/** The description that `backup` and `restore` share. */
interface AboutBackup {
  readonly node: string;
  readonly peer: string;
  readonly org: string;
  readonly version: string;
  readonly madeAt: number;
  readonly logs: number;
  readonly records: number;
  readonly key: boolean;
  /** Absent if an older build made the backup. */
  readonly files?: readonly FileInBackup[] | undefined;
  readonly leftOut?: readonly LeftOut[] | undefined;
}

export interface BackupView extends AboutBackup {
  readonly file: string;
  readonly bytes: number;
  readonly sha256: string;
  readonly encrypted: boolean;
}

type Row = readonly [string, string];

export const backupRendering: Rendering<BackupView> = {
  names: ({ file }) => [file],
  table: (view, look) =>
    facts(
      [
        ['backup', `${view.file} (${view.bytes} bytes, mode 0600${view.encrypted ? ', encrypted with age' : ''})`],
        ['sha256', view.sha256],
        ...aboutRows(view),
        ...listed('files', view.files),
        ['key', keyWords(view)],
        ...leftOutRows(view),
      ],
      look,
      '',
    ),
};

export interface RestoreView extends AboutBackup {
  readonly dataDir: string;
  readonly keyFile?: string;
  readonly files?: readonly (FileInBackup & { readonly path?: string; readonly isKept?: true })[] | undefined;
}

export const restoreRendering: Rendering<RestoreView> = {
  names: ({ dataDir }) => [dataDir],
  table: (view, display) => {
    const { dataDir, keyFile = 'not in the backup: the node that starts here is a new peer', files = [] } = view;
    const rows: readonly Row[] = [
      ['restored', dataDir],
      ...aboutRows(view),
      ...listed('files', files.filter(isRestored)),
      ['key', keyFile],
      ...files
        .filter((file) => !isRestored(file))
        .map(({ name, path }): Row => {
          return [
            'not restored',
            path === undefined ? `${name}: it needs a newer build` : `${path}: a different file already exists`,
          ];
        }),
      ...leftOutRows(view),
    ];
    return facts(rows, display, '') + next(view, display);
  },
};

function isRestored({ path, isKept }: NonNullable<RestoreView['files']>[number]): boolean {
  return path !== undefined && !isKept;
}

function aboutRows({ node, peer, org, version, madeAt, logs, records }: AboutBackup): Row[] {
  return [
    ['node', `${node} (${org}), ${peer}`],
    ['created', `${new Date(madeAt).toISOString()} by ${version}`],
    ['contains', `${plural(records, 'record')} of ${plural(logs, 'log')}`],
  ];
}

function keyWords({ key, encrypted }: BackupView): string {
  if (!key) return 'not included (--with-keys)';
  return encrypted ? 'included' : 'included, not encrypted (--encrypt-to): protect this file like the keys';
}

function leftOutRows({ files, leftOut = [] }: AboutBackup): Row[] {
  const always: Row = ['left out', 'the configuration with its secrets, orgs.yaml, open invites'];
  if (files === undefined) {
    return [['left out', 'root key, issuing key, credential, revocations, tokens: created by an older build'], always];
  }
  const has = (...kinds: string[]) => [...files, ...leftOut].some(({ kind }) => kinds.includes(kind));
  const isRootElsewhere = has('issuing-key', 'credential') && !has('root-key');
  return [
    ...leftOut.flatMap(({ problem, ...file }) => (problem ? listed('left out', [file], `: ${problem}`) : [])),
    ...listed(
      'left out',
      leftOut.filter(({ problem }) => !problem),
      ': only in a backup --with-keys',
    ),
    ...(isRootElsewhere ? [['left out', 'root key: it is not on this node, so back it up separately'] as const] : []),
    always,
  ];
}

function listed(head: string, files: readonly FileInBackup[] = [], why = ''): Row[] {
  const known: Readonly<Record<string, { readonly what: string }>> = BACKUP_FILES;
  const words = new Set(files.map(({ kind, name }) => known[kind]?.what ?? name));
  return words.size === 0 ? [] : [[head, [...words].join(', ') + why]];
}

function next({ keyFile, files = [], leftOut = [] }: RestoreView, { paint }: Display): string {
  const steps = [
    keyFile === undefined
      ? 'start the node, and add its peer id (`mindmesh keygen`) to the other nodes.'
      : 'start the node. Never run the original node again alongside it.',
    'It begins a new epoch, rebuilds its tables, and fetches newer records from its peers.',
    leftOut.some(({ kind }) => kind === 'credential') && 'It needs a new credential: an invite, or the issuing key.',
    files.some(({ kind }) => kind === 'tokens') &&
      'Tokens that were revoked after the backup work again: see `mindmesh token list`.',
  ];
  return `${paint.bold('next:')} ${steps.filter(Boolean).join(' ')}\n`;
}
