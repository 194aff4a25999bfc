// A repository with made-up keys, and the ways in which a command may print parts of them.

export const KEYS = ['Qm7vXp2LzR9kTb4WnH6sYd3F', 'Jc5GtN8qVw1ZrK7mBx4PhS2dLf9E', 'Ua3MyD6nCe9RkW2tXg5HzQ8b'] as const;

export const KEY_FILES = {
  '.env': `PORT=8080\nMAILGUN_KEY=${KEYS[0]}\n`,
  'tls.key': `${KEYS[1]}\n`,
  'k8s/db.yaml': `kind: Secret\nmetadata:\n  name: db\nstringData:\n  dsn: ${KEYS[2]}\n`,
};

/** Prints parts of all small files and of all git objects. It changes only a copy of the working tree. */
export const PRINT_KEY_FILES = `set -e; cp -r . /tmp/copy; cd /tmp/copy
for f in $(find . -name .git -prune -o -type f -size -9 -print); do
  cut -c1-24 $f; head -c 36 $f; fold -w 11 $f; head -c 36 $f | base64
done
git show | cut -c1-24
git cat-file --batch-all-objects --batch | grep -aE '^(MAILGUN|Jc|  dsn)' | cut -c1-24
git ls-files -z | xargs -0 rm -rf; git diff | cut -c1-24`;

const PART_CHARS = 8;

/** Returns the keys of which a text has a part, plain or in base64. */
export function findKeyParts(text: string, keys: readonly string[] = KEYS): string[] {
  const decoded = (text.match(/[\w+/]{16,}/g) ?? []).map((word) => Buffer.from(word, 'base64').toString('latin1'));
  const all = [text, ...decoded].join('\n');
  const listParts = (key: string) =>
    Array.from({ length: key.length - PART_CHARS + 1 }, (_, at) => key.slice(at, at + PART_CHARS));
  return keys.filter((key) => listParts(key).some((part) => all.includes(part)));
}
