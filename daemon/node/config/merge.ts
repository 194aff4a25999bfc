import type * as z from 'zod';
import { isObject } from '#lib/json.ts';
import { JITLESS } from '#protocols/compiled-parser.ts';
import { coerceToSchema } from '#protocols/settings/coerce.ts';
import { collectProblems, type SettingsDocument } from '#protocols/settings/document.ts';
import { describeIssue } from '#protocols/settings/issues.ts';
import type { Problem, SettingSource } from '#protocols/settings/problem.ts';
import { getAtPath, setAtPath } from '#protocols/settings/tree.ts';
import { SettingsSchema, type ValidatedSettings } from './config.ts';
import { listSettableKeys } from './keys.ts';

/** A key with the value from a flag or a variable. */
export interface Setting {
  readonly key: string;
  readonly value: unknown;
  readonly source: SettingSource;
  /** Appended to problems with this value. */
  readonly hint?: string;
}

export interface Layers {
  readonly flags: readonly Setting[];
  readonly environment: readonly Setting[];
  /** In order of precedence. */
  readonly files: readonly SettingsDocument[];
}

/** Where the value of each dotted key came from. */
export type SettingSources = ReadonlyMap<string, SettingSource>;

export type MergeLayersResult =
  | { readonly ok: true; readonly value: ValidatedSettings; readonly sources: SettingSources }
  | { readonly ok: false; readonly problems: readonly Problem[] };

/** Merges the layers. Precedence: flags, environment, files, defaults. Reports the problems of all layers at once. */
export function mergeLayers(layers: Layers): MergeLayersResult {
  const overrides = [...layers.environment, ...layers.flags].map(normalizeSetting);
  const problems = [
    // A key without a value gets its default, as documented. If that lifts a restriction, risky-values.ts warns.
    ...layers.files.flatMap((file) => collectProblems({ ...file, blanks: [] }, SettingsSchema)),
    ...validateOverrides(overrides),
  ];
  if (problems.length > 0) return { ok: false, problems };
  const raw: Record<string, unknown> = {};
  for (const file of layers.files.toReversed()) deepMerge(raw, file.value);
  for (const { key, value } of overrides) setAtPath(raw, key.split('.'), value);
  const parsed = SettingsSchema.safeParse(raw, JITLESS);
  const sources = findSources(layers);
  if (parsed.success) return { ok: true, value: parsed.data, sources };
  return {
    ok: false,
    problems: parsed.error.issues.flatMap((issue) =>
      describeIssue(issue, { schema: SettingsSchema, sourceOf: createSourceLookup(sources), values: raw }),
    ),
  };
}

/** Normalizes spellings for the type of the key, like `yes` for a switch. */
function normalizeSetting(setting: Setting): Setting {
  const path = setting.key.split('.');
  const raw: Record<string, unknown> = {};
  setAtPath(raw, path, setting.value);
  return { ...setting, value: getAtPath(coerceToSchema(SettingsSchema, raw), path) };
}

function validateOverrides(settings: readonly Setting[]): Problem[] {
  return settings.flatMap(({ key, value, source, hint }) => {
    const raw: Record<string, unknown> = {};
    setAtPath(raw, key.split('.'), value);
    const issues = SettingsSchema.safeParse(raw, JITLESS).error?.issues ?? [];
    return issues
      .flatMap((issue: z.core.$ZodIssue) =>
        describeIssue(issue, { schema: SettingsSchema, sourceOf: () => source, values: raw }),
      )
      .map((problem) => ({ ...problem, key, text: hint === undefined ? problem.text : `${problem.text} (${hint})` }));
  });
}

function findSources({ flags, environment, files }: Layers): SettingSources {
  const overrides = new Map([...environment, ...flags].map(({ key, source }) => [key, source] as const));
  return new Map(
    listSettableKeys().map(({ key }) => {
      const path = key.split('.');
      const document = files.find((file) => file.has(path));
      const inFile = document && { from: 'file' as const, file: document.file, line: document.lineOf(path) };
      return [key, overrides.get(key) ?? inFile ?? { from: 'default' as const }];
    }),
  );
}

/** Returns a lookup for the source of the key that contains a path. */
export function createSourceLookup(sources: SettingSources): (path: readonly PropertyKey[]) => SettingSource {
  return (path) => {
    for (let length = path.length; length > 0; length--) {
      const source = sources.get(path.slice(0, length).join('.'));
      if (source !== undefined) return source;
    }
    return { from: 'default' };
  };
}

/** Merges mappings key by key; any other value replaces the existing one. */
export function deepMerge(target: Record<string, unknown>, values: Readonly<Record<string, unknown>>): void {
  for (const [key, value] of Object.entries(values)) {
    const existing = target[key];
    if (isObject(existing) && isObject(value)) deepMerge(existing, value);
    else target[key] = structuredClone(value);
  }
}
