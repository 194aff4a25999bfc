/** Where a value came from. */
export type SettingSource =
  | { readonly from: 'flag'; readonly name: string }
  | { readonly from: 'environment'; readonly name: string }
  | { readonly from: 'file'; readonly file: string; readonly line: number }
  | { readonly from: 'default' };

/** A problem with settings, and where it is. */
export interface Problem {
  readonly source: SettingSource;
  /** Dotted key; absent if the problem concerns the whole file. */
  readonly key?: string;
  readonly text: string;
}

export function formatSource(source: SettingSource): string {
  switch (source.from) {
    case 'flag':
      return `--${source.name}`;
    case 'environment':
      return `$${source.name}`;
    case 'file':
      return `${source.file}:${source.line}`;
    case 'default':
      return 'default';
  }
}

export function formatProblem({ source, key, text }: Problem): string {
  const location = source.from === 'default' ? [] : [formatSource(source)];
  return [...location, ...(key === undefined ? [] : [key]), text].join(': ');
}
