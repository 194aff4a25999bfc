import { readObject, readObjects, readText, readTexts } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { VARIANT } from '#protocols/secrets/named-forms.ts';
import { COMMON_KINDS, type ValueRule } from '#roles/ports/node-tools.ts';
import { findPodSpec } from '../pod-spec.ts';
import { createValuePolicy, suggestsSecret } from '../withhold.ts';

/**
 * The tools withhold nearly every value of a Pod, but only a secret may be masked wherever it occurs: the host in
 * `AUTH_URL` is evidence, and the password `postgres` is a word of every other line.
 */

type Setting = readonly [name: string, value: string];

/** `DB_PASS` and `API_TOKEN_PROD` hold a secret, whereas `TOKEN_ISSUER` and `ROUTING_KEY` only may. */
const SECRET_NAME = new RegExp(
  `(?:pass(?:word|wd|phrase)?|pwd|secret|token|salt|credentials?|authorization|(?:api|access|secret|private)[_-]?key)(?:${VARIANT})?$`,
  'i',
);
/** A word, a path, a URL, a host with its port, or a reference to a variable. */
const ORDINARY =
  /^(?:[A-Za-z][a-z]{0,9}|[A-Z]{1,10}|\.{0,2}(?:\/[a-z\d_.-]+)+\/?|\w+:\/\/.*|[a-z][\w.-]*:\d{2,5}|\$[({]?[A-Z_]+[)}]?)$/s;
/** Has a part that is neither a word nor a number. */
const GENERATED = /(?=[A-Za-z\d]{8})(?:[A-Za-z]{1,40}\d|\d{1,40}[A-Za-z])/;
const URL_PASSWORD = /:\/\/[^\s/:@]{0,100}:([^\s/]{1,200})@/g;
/** `--password=…`, `--password …`, and `PGPASSWORD=…` in a script or a connection string. */
const ARGUMENT =
  /(?<![\w.-])(?:([\w.-]{1,80})=|(--[\w.-]{1,80}) (?!-))(?="([^"]{1,500})"|'([^']{1,500})'|([^\s;]{1,500}))/g;
const PROBES = ['startupProbe', 'readinessProbe', 'livenessProbe'];

/** Returns the secrets that are written into a Pod or the template of a workload, unless `showValues` allows them. */
export function listPodSecrets(object: JsonObject, showValues: readonly ValueRule[]): string[] {
  const spec = findPodSpec(object);
  const containers = [...readObjects(spec, 'initContainers'), ...readObjects(spec, 'containers')];
  const secrets = containers.flatMap(listSettings).filter(isSecret);
  if (secrets.length === 0) return [];
  const { name, namespace, labels } = readObject(object, 'metadata');
  // A rule for Deployments also holds for the same value in their Pods.
  const rules = showValues.map((rule) => ({ ...rule, kind: undefined }));
  const allows = createValuePolicy(rules, COMMON_KINDS.pods, String(namespace));
  // `TLS_SECRET` may hold the name of a Secret, which the tools show.
  const shown = JSON.stringify([name, namespace, labels, spec?.volumes, containers.map(({ image }) => image)]);
  return secrets.filter(([key, value]) => !allows(key) && !shown.includes(value)).map(([, value]) => value);
}

function listSettings(container: JsonObject): Setting[] {
  const headers = PROBES.flatMap((probe) => readObjects(container, `${probe}.httpGet.httpHeaders`));
  const named = [...readObjects(container, 'env'), ...headers].map(
    (entry): Setting => [readText(entry, 'name'), readText(entry, 'value').replace(/^(?:Bearer|Basic) /, '')],
  );
  const texts = [container, ...PROBES.map((probe) => readObject(container, `${probe}.exec`))]
    .map((each) => [...readTexts(each, 'command'), ...readTexts(each, 'args')].join(' '))
    .concat(named.map(([, value]) => value))
    .join('\n');
  return [
    ...named,
    ...texts
      .matchAll(ARGUMENT)
      .map(([, key, option, ...values]): Setting => [key ?? option ?? '', values.find(Boolean) ?? '']),
    ...texts.matchAll(URL_PASSWORD).map(([, password = '']): Setting => ['password', password]),
  ];
}

function isSecret([name, value]: Setting): boolean {
  return (SECRET_NAME.test(name) || (suggestsSecret(name) && GENERATED.test(value))) && !ORDINARY.test(value);
}
