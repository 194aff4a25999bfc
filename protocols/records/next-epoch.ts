import { compareText, type Epoch, parseEpoch } from '../ids.ts';

const DIGITS = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
/** A ULID has ten digits of milliseconds, followed by sixteen random ones. */
const TIME_DIGITS = 10;

/**
 * Returns an epoch that sorts after all earlier ones; otherwise new records would count as older. After two boots in
 * one millisecond, or after the clock was set back, the time is that of the last epoch plus one. The random part is
 * always fresh.
 */
export function nextEpoch(fresh: Epoch, earlier: readonly Epoch[]): Epoch {
  const last = [...earlier].sort(compareText).at(-1);
  if (last === undefined || compareText(fresh, last) > 0) return fresh;
  return parseEpoch(encodeTime(decodeEpochTime(last) + 1) + fresh.slice(TIME_DIGITS));
}

/** Returns the wall-clock time at which a log began. */
export function decodeEpochTime(epoch: Epoch): number {
  return [...epoch.slice(0, TIME_DIGITS)].reduce((time, digit) => time * DIGITS.length + DIGITS.indexOf(digit), 0);
}

function encodeTime(time: number): string {
  let digits = '';
  for (let rest = time; digits.length < TIME_DIGITS; rest = Math.floor(rest / DIGITS.length)) {
    digits = (DIGITS[rest % DIGITS.length] ?? '') + digits;
  }
  return digits;
}
