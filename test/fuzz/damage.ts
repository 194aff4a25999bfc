export type Random = () => number;

type Fields = Record<string, unknown>;

export function pick<T>(items: readonly T[], random: Random): T {
  return items[Math.floor(random() * items.length)] as T;
}

export function pickBytes(length: number, random: Random): Buffer {
  return Buffer.from(Array.from({ length }, () => Math.floor(random() * 256)));
}

/** JSON, or nearly, that few readers expect. */
const ODD = [
  ...['null', 'true', '7', '-1', '0.5', '-0', '00', 'NaN', '1e999', '-1e999', '1e-999', '9007199254740993'],
  ...[
    '""',
    '"wrong"',
    '"\\u0000"',
    '"\\ud800"',
    '{}',
    '[]',
    '[1]',
    '[[[]]]',
    '{"wrong":{"wrong":1}}',
    '{"__proto__":1}',
  ],
];

/** Stands in a value for JSON that `JSON.stringify` does not write. */
const MARK = '\u0001';

/**
 * Returns the JSON of a value with one damage, which may be harmless.
 * @param mostLevels how deeply lists or objects may be nested in it
 */
export function damagedJson(value: unknown, random: Random, mostLevels = 5_000): string {
  const copy: unknown = structuredClone(value);
  const places = placesIn(copy);
  const { holder, key } = pick(places, random);
  const other = pick(places, random);
  let raw = pick(ODD, random);
  const damages: readonly (() => void)[] = [
    () => (holder[key] = MARK),
    () => (holder[key] = MARK),
    () => {
      raw = nested(Math.ceil(random() ** 4 * mostLevels), random);
      holder[key] = MARK;
    },
    () => delete holder[key],
    () => {
      holder[`${key}s`] = holder[key];
      delete holder[key];
    },
    // Two fields, or items, change their places.
    () => {
      const values = structuredClone([holder[key], other.holder[other.key]]);
      [other.holder[other.key], holder[key]] = values;
    },
    // A field occurs twice: readers of JSON take the last one.
    () => {
      raw = JSON.stringify(key);
      holder[MARK] = structuredClone(other.holder[other.key]);
    },
  ];
  pick(damages, random)();
  return JSON.stringify(copy).replace(JSON.stringify(MARK), () => raw);
}

function nested(depth: number, random: Random): string {
  const [open, close] = pick([['[', ']'] as const, ['{"a":', '}'] as const], random);
  return `${open.repeat(depth)}1${close.repeat(depth)}`;
}

function placesIn(value: unknown): { readonly holder: Fields; readonly key: string }[] {
  if (typeof value !== 'object' || value === null) return [];
  const holder = value as Fields;
  return Object.keys(holder).flatMap((key) => [{ holder, key }, ...placesIn(holder[key])]);
}

/** Returns a copy with one damage, which may be harmless. */
export function damagedBytes(bytes: Uint8Array, random: Random): Buffer {
  const copy = Buffer.from(bytes);
  const place = () => Math.floor(random() * copy.length);
  const damages: readonly (() => Buffer)[] = [
    () => {
      for (let flips = 1 + Math.floor(random() * 8); flips > 0; flips--) {
        const at = place();
        copy[at] = (copy[at] ?? 0) ^ (1 << Math.floor(random() * 8));
      }
      return copy;
    },
    () => copy.subarray(0, 1 + place()),
    () => copy.subarray(place()),
    () => Buffer.concat([copy, pickBytes(1 + random() * 64, random)]),
    () => {
      copy.copy(copy, place(), place());
      return copy;
    },
    () => Buffer.from(copy.toString('latin1'), 'utf16le'),
    () => Buffer.from(copy.toString('latin1'), 'utf16le').swap16(),
    () => Buffer.concat([Buffer.of(0xef, 0xbb, 0xbf), copy]),
    () => pickBytes(1 + random() * 300, random),
  ];
  return pick(damages, random)();
}

/** Cuts bytes into chunks, as a network does. */
export function chunksOf(bytes: Uint8Array, random: Random): Uint8Array[] {
  const chunks: Uint8Array[] = [];
  for (let at = 0; at < bytes.length;) {
    const end = at + 1 + Math.floor(random() * bytes.length);
    chunks.push(bytes.subarray(at, end));
    at = end;
  }
  return chunks;
}
