import type { ConvergingAdapter, EffectAdapter, EffectAdapters, ExactAdapter } from '../ports/effects.ts';
import { masksIn, type Redact, redactJson } from '../text/secrets/redact.ts';

/**
 * Fields that name things, and code. A secret in a new line of code is refused where the code is written
 * (`roles/general/agents/developer/rework.ts`), and an old line must not be changed here.
 */
const KEPT: ReadonlySet<string> = new Set([
  'sha',
  'parent',
  'expected',
  'path',
  'files',
  'commit',
  'email',
  'at',
  'thread',
  'review',
]);

/** Returns adapters that receive only texts without secrets. */
export function maskingAdapters(adapters: EffectAdapters, redact: Redact): EffectAdapters {
  const masked = Object.entries(adapters).map(([kind, adapter]) => [
    kind,
    maskingAdapter(adapter, withoutLinks(redact)),
  ]);
  return Object.fromEntries(masked) as EffectAdapters;
}

/** The texts are Markdown that is defused already, in which a new mask and what follows it could form a link. */
function withoutLinks(redact: Redact): Redact {
  return (text) => {
    const masked = redact(text);
    if (masked === text) return text;
    return masksIn(masked).reduce(
      (left, mask) => left.replaceAll(`${mask}(`, `${mask} (`).replaceAll(`${mask}:`, `${mask} :`),
      masked,
    );
  };
}

function maskingAdapter(adapter: EffectAdapter, redact: Redact): EffectAdapter {
  const clean = (body: unknown) => cleanBody(body, redact);
  if (adapter.class === 'exact') {
    return {
      class: 'exact',
      create: (target, marker, spec, signal) => adapter.create(target, marker, clean(spec), signal),
    } satisfies ExactAdapter;
  }
  const { rewrite } = adapter;
  return {
    class: 'converging',
    list: (target, key, signal) => adapter.list(target, key, signal),
    write: (target, marker, body, signal) => adapter.write(target, marker, clean(body), signal),
    remove: (target, id, signal) => adapter.remove(target, id, signal),
    ...(rewrite && {
      rewrite: (target, id, marker, body, signal) => rewrite.call(adapter, target, id, marker, clean(body), signal),
    }),
  } satisfies ConvergingAdapter;
}

function cleanBody(body: unknown, redact: Redact): unknown {
  if (typeof body !== 'object' || body === null || Array.isArray(body)) return redactJson(body, redact);
  return Object.fromEntries(
    Object.entries(body).flatMap(([name, value]) => {
      if (name === 'commit' && typeof value === 'object') return [[name, cleanBody(value, redact)]];
      if (KEPT.has(name)) return [[name, value]];
      const clean = redactJson(value, redact);
      // Half an address leads nowhere.
      return name === 'url' && clean !== value ? [] : [[name, clean]];
    }),
  );
}
