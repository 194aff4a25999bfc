// The one list of files that hold keys. Patterns are matched against the path, ignoring case.
import { expandBraces, matchesPath } from '../patterns/path-pattern.ts';

/** Files whose lines have no names: each line is a key, or contains one. */
const BARE_KEYS: readonly RegExp[] = [
  /(?:^|\/)(?:id_(?:rsa|dsa|ecdsa|ed25519)[^/.]*|[^/]+\.(?:pem|key|p8|p12|pfx|ppk|jks|keystore|kdbx))$/i,
  /(?:^|\/)(?:[._]netrc|\.pgpass|\.htpasswd|\.git-credentials|\.vault[_-](?:token|pass)[^/]*)$/i,
  /(?:^|\/)secrets\/[^/.]+(?:\.txt)?$/i,
  /(?:^|[/._-])(?:secrets?|credentials?)(?:[._-][\w.-]*)?\.(?:txt|csv)$/i,
];

/** Files that assign values to names. */
const NAMED_KEYS: readonly RegExp[] = [
  /(?:^|\/)(?:\.env(?:[._-][^/]*)?|[^/]+\.env|\.envrc|\.flaskenv|\.dev\.vars(?:\.[^/]*)?)$/i,
  /(?:^|\/)(?:\.npmrc|\.pypirc|\.my\.cnf)$/i,
  /\.(?:tfvars(?:\.json)?|tfstate(?:\.backup)?|ovpn)$/i,
  /(?:^|[/._-])(?:secrets?|credentials?|kubeconfig|talosconfig)(?:(?:[._-][\w.-]*)?\.(?:json|ya?ml|toml|ini|conf|properties))?$/i,
  /(?:^|\/)(?:service[_-]?account[^/]*\.json|local\.settings\.json)$/i,
  /(?:^|\/)(?:\.(?:ssh|aws|kube|gnupg|secrets)\/|\.docker\/config\.json$)/i,
];

/** Examples are written to be read. Programs, workflows and the templates of a chart are code, whatever their names. */
const NO_KEYS: readonly RegExp[] = [
  /[._-](?:example|sample|template|dist|schema)(?:\.[^/.]+)?$/i,
  /\.(?:[cm]?[jt]sx?|py|rb|go|rs|java|md)$/i,
  /(?:^|\/)(?:Makefile|Dockerfile|(?:bin|scripts)\/[^/.]+)$/,
  /(?:^|\/)(?:templates|\.(?:github|gitea|forgejo))\/.*\.ya?ml$/i,
];

/** Whether a file of this name usually holds keys. */
export function isKeyFile(path: string): boolean {
  const matches = (pattern: RegExp) => pattern.test(path);
  return (BARE_KEYS.some(matches) || NAMED_KEYS.some(matches)) && !NO_KEYS.some(matches);
}

/** Whether no part of a key file's lines is a name. */
export function hasBareKeys(path: string): boolean {
  return BARE_KEYS.some((pattern) => pattern.test(path));
}

/** Whether a shell runs a key file. */
export function isScriptFile(path: string): boolean {
  return /(?:^|\/)\.envrc[^/]*$|\.(?:ba|z)?sh$/i.test(path);
}

/** Whether a file may be a manifest of the kind `Secret`, which only its text shows. */
export function mayBeManifest(path: string): boolean {
  return /\.(?:ya?ml|json)$/i.test(path) && !/[._-](?:example|sample)\.\w+$/i.test(path);
}

/** Whether `reviews.paths` spells out the name of a file, so that its values are read. A wildcard names no file. */
export function namesKeyFile(patterns: readonly string[], path: string): boolean {
  const toName = (each: string) => each.slice(each.lastIndexOf('/') + 1);
  return patterns
    .flatMap((pattern) => (pattern.startsWith('!') ? [] : [...expandBraces(pattern)]))
    .some((pattern) => toName(pattern) === toName(path) && matchesPath(pattern, path));
}
