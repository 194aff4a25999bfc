import type { JsonObject } from '#lib/json.ts';
import type { EventData } from '#protocols/events/event.ts';
import type { EventTruncator } from '../../text/truncate.ts';
import { getCount, getObject, getString } from '../json.ts';

type Alert = NonNullable<EventData['alert']>;

/**
 * An alert as in the payload: not truncated, and empty where a value is missing. Labels are picked by name and never
 * copied wholesale, because an alert may contain the secret that it found.
 */
interface RawAlert {
  readonly name: string;
  readonly status: string;
  readonly summary: string;
  /** Contains the kind, because each kind of alert has its own numbers, unlike issues. */
  readonly fingerprint: string;
  readonly labels: Readonly<Record<string, string>>;
}

const READERS: Readonly<Record<string, (payload: JsonObject) => RawAlert>> = {
  code_scanning_alert: fromCodeScanning,
  dependabot_alert: fromDependabot,
  repository_advisory: (payload) => fromAdvisory(getObject(payload, 'repository_advisory'), payload),
  repository_vulnerability_alert: fromVulnerability,
  secret_scanning_alert: fromSecretScanning,
  secret_scanning_alert_location: fromSecretScanning,
  security_advisory: (payload) => fromAdvisory(getObject(payload, 'security_advisory'), payload),
};

export function readAlert(event: string, payload: JsonObject, clip: EventTruncator): Alert | undefined {
  const raw = READERS[event]?.(payload);
  if (raw === undefined) return undefined;
  const labels: Record<string, string> = {};
  for (const [name, value] of Object.entries(raw.labels)) {
    if (value !== '') labels[name] = clip.text(value, 'name', `alert.labels.${name}`);
  }
  return {
    name: clip.text(raw.name, 'title', 'alert.name'),
    status: clip.text(raw.status, 'name', 'alert.status'),
    ...(raw.fingerprint !== '' && { fingerprint: clip.text(raw.fingerprint, 'name', 'alert.fingerprint') }),
    labels,
    summary: clip.text(raw.summary, 'body', 'alert.summary'),
  };
}

/** Returns the stable identifier of an alert within its repository; empty for other events. */
export function readFingerprint(event: string, payload: JsonObject): string {
  return READERS[event]?.(payload).fingerprint ?? '';
}

function fromDependabot(payload: JsonObject): RawAlert {
  const alert = getObject(payload, 'alert');
  const advisory = getObject(alert, 'security_advisory');
  const dependency = getObject(alert, 'dependency');
  const pkg = getObject(dependency, 'package');
  return {
    name: getString(advisory, 'summary'),
    status: getString(alert, 'state'),
    summary: getString(advisory, 'description'),
    fingerprint: buildFingerprint('dependabot', alert),
    labels: {
      package: getString(pkg, 'name'),
      ecosystem: getString(pkg, 'ecosystem'),
      manifest: getString(dependency, 'manifest_path'),
      scope: getString(dependency, 'scope'),
      ghsa: getString(advisory, 'ghsa_id'),
      cve: getString(advisory, 'cve_id'),
      affected: getString(getObject(alert, 'security_vulnerability'), 'vulnerable_version_range'),
      url: getString(alert, 'html_url'),
    },
  };
}

function fromVulnerability(payload: JsonObject): RawAlert {
  const alert = getObject(payload, 'alert');
  return {
    name: getString(alert, 'affected_package_name'),
    status: getString(payload, 'action'),
    summary: '',
    fingerprint: buildFingerprint('dependabot', alert),
    labels: {
      package: getString(alert, 'affected_package_name'),
      affected: getString(alert, 'affected_range'),
      fixed: getString(alert, 'fixed_in'),
      ghsa: getString(alert, 'ghsa_id'),
      cve: getString(alert, 'external_identifier'),
    },
  };
}

function fromCodeScanning(payload: JsonObject): RawAlert {
  const alert = getObject(payload, 'alert');
  const rule = getObject(alert, 'rule');
  const instance = getObject(alert, 'most_recent_instance');
  return {
    name: getString(rule, 'description') || getString(rule, 'id'),
    status: getString(alert, 'state'),
    summary: getString(getObject(instance, 'message'), 'text') || getString(rule, 'full_description'),
    fingerprint: buildFingerprint('code-scanning', alert),
    labels: {
      rule: getString(rule, 'id'),
      tool: getString(getObject(alert, 'tool'), 'name'),
      path: getString(getObject(instance, 'location'), 'path'),
      ref: getString(payload, 'ref'),
      commit: getString(payload, 'commit_oid'),
      url: getString(alert, 'html_url'),
    },
  };
}

function fromSecretScanning(payload: JsonObject): RawAlert {
  const alert = getObject(payload, 'alert');
  const location = getObject(payload, 'location');
  return {
    name: getString(alert, 'secret_type_display_name') || getString(alert, 'secret_type'),
    status: getString(alert, 'state') || (getString(alert, 'resolution') === '' ? 'open' : 'resolved'),
    summary: '',
    fingerprint: buildFingerprint('secret-scanning', alert),
    labels: {
      type: getString(alert, 'secret_type'),
      resolution: getString(alert, 'resolution'),
      validity: getString(alert, 'validity'),
      place: getString(location, 'type'),
      path: getString(getObject(location, 'details'), 'path'),
      url: getString(alert, 'html_url'),
    },
  };
}

function fromAdvisory(advisory: JsonObject, payload: JsonObject): RawAlert {
  const id = getString(advisory, 'ghsa_id');
  return {
    name: getString(advisory, 'summary'),
    status: getString(payload, 'action'),
    summary: getString(advisory, 'description'),
    fingerprint: id === '' ? '' : `advisory/${id}`,
    labels: { ghsa: id, cve: getString(advisory, 'cve_id'), url: getString(advisory, 'html_url') },
  };
}

/** Old vulnerability alerts had an id instead of a number. */
function buildFingerprint(kind: string, alert: JsonObject): string {
  const number = getCount(alert, 'number') ?? getCount(alert, 'id');
  return number === undefined ? '' : `${kind}/${number}`;
}
