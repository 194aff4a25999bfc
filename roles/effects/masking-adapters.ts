import { isObject } from '#lib/json.ts';
import type { ConvergingAdapter, EffectAdapter, EffectAdapters, ExactAdapter } from '../ports/effects.ts';
import { findMasks, type Redact, redactJson } from '../text/secrets/redact.ts';

/**
 * Fields that hold identifiers or code. A secret in a new line of code is rejected where the code is written
 * (`agents/develop/developer/rework.ts`), and existing lines must not be changed here.
 */
const UNMASKED_FIELDS: ReadonlySet<string> = new Set([
  'sha',
  'parent',
  'expected',
  'stamp',
  'path',
  'files',
  'commit',
  'email',
  'at',
  'thread',
  'review',
]);

/** Wraps adapters so that they receive only redacted text. */
export function withMasking(adapters: EffectAdapters, redact: Redact): EffectAdapters {
  const masked = Object.entries(adapters).map(([kind, adapter]) => [kind, maskAdapter(adapter, withoutLinks(redact))]);
  return Object.fromEntries(masked) as EffectAdapters;
}

/** The text is already sanitized Markdown, in which a new mask and the character after it could form a link. */
function withoutLinks(redact: Redact): Redact {
  return (text) => {
    const masked = redact(text);
    if (masked === text) return text;
    return findMasks(masked).reduce(
      (left, mask) => left.replaceAll(`${mask}(`, `${mask} (`).replaceAll(`${mask}:`, `${mask} :`),
      masked,
    );
  };
}

function maskAdapter(adapter: EffectAdapter, redact: Redact): EffectAdapter {
  const clean = (body: unknown) => redactBody(body, spareEventId(body, redact));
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

/** A body that declares the id of its event keeps that id in every text, also within a URL. */
function spareEventId(body: unknown, redact: Redact): Redact {
  const id = isObject(body) ? body.eventId : undefined;
  if (typeof id !== 'string') return redact;
  const forms = new RegExp(`(${[id, encodeURIComponent(id)].map(RegExp.escape).join('|')})`);
  return (text) =>
    text
      .split(forms)
      .map((part, at) => (at % 2 === 0 ? redact(part) : part))
      .join('');
}

function redactBody(body: unknown, redact: Redact): unknown {
  if (typeof body !== 'object' || body === null || Array.isArray(body)) return redactJson(body, redact);
  return Object.fromEntries(
    Object.entries(body).flatMap(([name, value]) => {
      if (name === 'commit' && typeof value === 'object') return [[name, redactBody(value, redact)]];
      if (UNMASKED_FIELDS.has(name)) return [[name, value]];
      const clean = redactJson(value, redact);
      // A partly masked URL is useless, so it is dropped.
      return name === 'url' && clean !== value ? [] : [[name, clean]];
    }),
  );
}
