import { type DefinitionFile, ROUTES_FILE } from '#protocols/definitions/definitions.ts';
import { splitFrontMatter } from '#protocols/definitions/front-matter.ts';
import { parseDefinitions } from '#protocols/definitions/parse-definitions.ts';
import { replaceValues } from '#protocols/settings/replace-values.ts';
import { normalizeText } from '#protocols/settings/text.ts';

const REPOSITORY_KEYS = ['repositories', 'repository', 'paused'];
/** A pattern that starts with `**` matches every host already. */
const WITHOUT_HOST = /^(!?)(?!\*\*)([\w.*?-]+\/[\w.*?-]+)$/;

/**
 * Completes `acme/*` if there is only one host. The host goes into the text, so that a set means the same to every node
 * and version, and neither it nor a waiver of its digest extends to a forge that is added later.
 */
export function addForgeHost(file: DefinitionFile, [host, ...others]: readonly string[]): DefinitionFile {
  if (host === undefined || others.length > 0 || parseDefinitions([file]).problems.length > 0) return file;
  const text = normalizeText(file.text);
  const settings = file.name === ROUTES_FILE ? text : splitFrontMatter(file.name, text).value?.frontMatter;
  const yaml = settings?.replace(/^\n+/, '') ?? '';
  // `git.example.org/**` has its host.
  const isShort = (value: string, key: string) =>
    REPOSITORY_KEYS.includes(key) && !value.toLowerCase().includes(`${host}/`);
  const completed = replaceValues(yaml, (value, key) =>
    isShort(value, key) ? value.replace(WITHOUT_HOST, (_, sign, name) => `${sign}${host}/${name}`) : value,
  );
  return completed === yaml ? file : { ...file, text: text.replace(yaml, () => completed) };
}
