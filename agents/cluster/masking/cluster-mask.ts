import { maskAccountNumbers } from '#protocols/secrets/account-numbers.ts';
import { WITHHELD } from '#protocols/secrets/secret-patterns.ts';
import { listEncodings } from '#roles/text/secrets/own-secrets.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';

/** Of a longer secret, the start and each line are masked. */
export const MAX_SECRET_CHARS = 2_000;

/** After a path or a host. It may already contain a mask, and the punctuation after it belongs to the sentence. */
const QUERY = /\?(?<=\/[^\s"'?]{0,500}\?)(?=[\w%])(?:\[an? [\w ]{1,60}\]|[^\s"'`”<>\\])+(?<![:,;.)])/g;
/** In a repository, a short value after this name is usually code. In a log, it is a password. */
const SHORT_PASSWORD =
  /(pass(?:word|wd|phrase)=\\?["']?)(?![[*<$%{(=]|(?:true|false|yes|no|null|nil|none)\b)[^\s"'`”\\&;,)]+/gi;

/** Masks the texts of one reading of a cluster. */
export class ClusterMask {
  readonly #redact: Redact;
  readonly #secrets = new Set<string>();
  #pattern: RegExp | undefined;

  /** @param redact masks what the node masks in any text */
  constructor(redact: Redact) {
    this.#redact = redact;
  }

  /** Masks these values from now on. */
  learn(secrets: readonly string[]): void {
    const { size } = this.#secrets;
    for (const secret of secrets) this.#secrets.add(secret);
    if (this.#secrets.size > size) this.#pattern = undefined;
  }

  /** Every text from a cluster passes this function before it reaches a model, a person or the store. */
  readonly redact: Redact = (text) => {
    this.#pattern ??= buildPattern([...this.#secrets]);
    const known = text.replace(this.#pattern, (secret) => secret.replaceAll(/[^\r\n]+/g, WITHHELD));
    const masked = this.#redact(known).replace(QUERY, `?${WITHHELD}`).replace(SHORT_PASSWORD, `$1${WITHHELD}`);
    return maskAccountNumbers(masked);
  };
}

/** The longest comes first, because it may contain another. A secret of digits is not sought within other numbers. */
function buildPattern(secrets: readonly string[]): RegExp {
  const sources = [...new Set(secrets.flatMap(listEncodings).map((text) => text.slice(0, MAX_SECRET_CHARS)))]
    .sort((a, b) => b.length - a.length)
    .map((text) => (/^\d+$/.test(text) ? String.raw`(?<!\d\.?)${text}(?!\d)` : RegExp.escape(text)));
  return new RegExp(sources.join('|') || '(?!)', 'g');
}
