import { type EffectKey, sharedKey } from '#protocols/effects/effects.ts';

/** Names an issue after its closed predecessor, so that concurrent tasks open the same one (E2). */
export function nameNextIssue(
  { subject, topic, suffix = '' }: { readonly subject: string; readonly topic: string; readonly suffix?: string },
  previous = 0,
): { readonly name: string; readonly key: EffectKey } {
  const name = `issue ${topic} after ${previous}${suffix}`;
  return { name, key: sharedKey(subject, name) };
}
