import { isObject, type JsonObject } from '#lib/json.ts';
import type { EventData } from '#protocols/events/event.ts';
import type { EventTruncator } from '../../text/truncate.ts';
import { getFlag, getObject, getString } from '../json.ts';

type Release = NonNullable<EventData['release']>;

/** Reads a release, or a package version, which has everything that generals need of a release. */
export function readRelease(payload: JsonObject, clip: EventTruncator): Release | undefined {
  const release = readRawRelease(payload);
  if (release === undefined) return undefined;
  return {
    tag: clip.text(release.tag, 'name', 'release.tag'),
    name: clip.text(release.name, 'title', 'release.name'),
    draft: release.draft,
    prerelease: release.prerelease,
    url: clip.text(release.url, 'url', 'release.url'),
    body: clip.text(release.body, 'body', 'release.body'),
  };
}

/** Returns the tag of a release, or of the commit from which a package was built. */
export function readTag(payload: JsonObject): string {
  return readRawRelease(payload)?.tag ?? '';
}

function readRawRelease(payload: JsonObject): Release | undefined {
  if (isObject(payload.release)) return fromRelease(payload.release);
  if (isObject(payload.package)) return fromPackage(payload.package);
  if (isObject(payload.registry_package)) return fromPackage(payload.registry_package);
  return undefined;
}

function fromRelease(release: JsonObject): Release {
  return {
    tag: getString(release, 'tag_name'),
    name: getString(release, 'name'),
    body: getString(release, 'body'),
    draft: getFlag(release, 'draft'),
    prerelease: getFlag(release, 'prerelease'),
    url: getString(release, 'html_url'),
  };
}

function fromPackage(pkg: JsonObject): Release {
  const version = getObject(pkg, 'package_version');
  return {
    tag: getString(version, 'tag_name'),
    name: [getString(pkg, 'name'), getString(version, 'version')].filter((part) => part !== '').join(' '),
    body: getString(version, 'body') || getString(version, 'description') || getString(pkg, 'description'),
    draft: getFlag(version, 'draft'),
    prerelease: getFlag(version, 'prerelease'),
    url: getString(pkg, 'html_url') || getString(version, 'html_url'),
  };
}
