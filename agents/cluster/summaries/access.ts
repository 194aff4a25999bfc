import { readObject, readObjects, readText, readTexts } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { joinParts } from '../../context/tools/node-tool.ts';
import { formatSome } from '../render.ts';
import { formatSelector } from '../selectors.ts';
import { formatFields, type Related, readName, type Summarizers, type Summary, toSummary } from './summary.ts';

export const ACCESS_SUMMARIES: Summarizers = {
  serviceaccounts: { related: ['rolebindings', 'clusterrolebindings'], summarize: summarizeAccount },
  'roles.rbac.authorization.k8s.io': { summarize: summarizeRole },
  'clusterroles.rbac.authorization.k8s.io': { summarize: summarizeRole },
  'rolebindings.rbac.authorization.k8s.io': { related: ['roles'], summarize: summarizeBinding },
  'clusterrolebindings.rbac.authorization.k8s.io': { summarize: summarizeBinding },
  'validatingwebhookconfigurations.admissionregistration.k8s.io': { summarize: summarizeWebhooks },
  'mutatingwebhookconfigurations.admissionregistration.k8s.io': { summarize: summarizeWebhooks },
};

function summarizeRole(role: JsonObject): Summary {
  const rules = readObjects(role, 'rules').map((rule) => formatRule(rule, 'verbs'));
  return { text: `allows ${rules.join('; ') || 'nothing'}` };
}

/** `get,list deployments,replicasets in apps named shop` */
function formatRule(rule: JsonObject, verbs: 'verbs' | 'operations'): string {
  const join = (field: string) => readTexts(rule, field).join(',');
  const groups = readTexts(rule, 'apiGroups').map((group) => group || 'core');
  return joinParts(
    [
      join(verbs),
      join('resources') || join('nonResourceURLs'),
      groups.length > 0 && `in ${groups.join(',')}`,
      join('resourceNames') && `named ${join('resourceNames')}`,
    ],
    ' ',
  );
}

function formatRole(binding: JsonObject): string {
  return `${readText(binding, 'roleRef.kind')} ${readText(binding, 'roleRef.name')}`;
}

function listSubjects(binding: JsonObject): string[] {
  return readObjects(binding, 'subjects').map(({ kind, name, namespace }) =>
    kind === 'ServiceAccount'
      ? `${kind} ${namespace || readText(binding, 'metadata.namespace')}/${name}`
      : `${kind} ${name}`,
  );
}

function summarizeBinding(binding: JsonObject, { roles }: Related): Summary {
  const isMissing =
    readText(binding, 'roleRef.kind') === 'Role' &&
    roles?.every((role) => readName(role) !== readText(binding, 'roleRef.name'));
  return toSummary(
    [`grants ${formatRole(binding)} to ${formatSome(listSubjects(binding)) || 'nobody'}`],
    [isMissing && 'the Role does not exist'],
  );
}

function summarizeAccount(account: JsonObject, { rolebindings, clusterrolebindings }: Related): Summary {
  const [namespace, name] = [readText(account, 'metadata.namespace'), readName(account)];
  const subjects = [
    `ServiceAccount ${namespace}/${name}`,
    `User system:serviceaccount:${namespace}:${name}`,
    `Group system:serviceaccounts:${namespace}`,
  ];
  const formatRoles = (bindings: readonly JsonObject[]) => {
    const own = bindings.filter((binding) => listSubjects(binding).some((subject) => subjects.includes(subject)));
    return formatSome(own.map((binding) => `${formatRole(binding)} (by ${readName(binding)})`)) || 'none';
  };
  return toSummary([
    rolebindings && `roles in its namespace: ${formatRoles(rolebindings)}`,
    clusterrolebindings && `cluster-wide roles: ${formatRoles(clusterrolebindings)}`,
    formatFields(account, '', 'automountServiceAccountToken'),
  ]);
}

function summarizeWebhooks(configuration: JsonObject): Summary {
  const webhooks = readObjects(configuration, 'webhooks').map((webhook) => {
    const { service, url } = readObject(webhook, 'clientConfig');
    const target = service
      ? `Service ${readText(service, 'namespace')}/${readText(service, 'name')}`
      : URL.parse(String(url))?.origin;
    const [namespaces, objects] = ['namespaceSelector', 'objectSelector'].map((field) =>
      formatSelector(readObject(webhook, field)),
    );
    return joinParts([
      `${webhook.name} calls ${target}`,
      formatFields(webhook, '', 'failurePolicy', 'timeoutSeconds'),
      ...readObjects(webhook, 'rules').map((rule) => `on ${formatRule(rule, 'operations')}`),
      namespaces && `namespaces {${namespaces}}`,
      objects && `objects {${objects}}`,
    ]);
  });
  return { text: webhooks.join('; ') || 'no webhooks' };
}
