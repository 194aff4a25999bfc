import type { EventData } from '../../../protocols/event.ts';
import type { Clip } from '../../text/clip.ts';
import { flagAt, isObject, type JsonObject, objectAt, textAt } from '../json.ts';

type Release = NonNullable<EventData['release']>;

/** Reads a release, or a package version, which has everything that generals need of a release. */
export function readRelease(payload: JsonObject, clip: Clip): Release | undefined {
  const release = rawRelease(payload);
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
export function tagOf(payload: JsonObject): string {
  return rawRelease(payload)?.tag ?? '';
}

function rawRelease(payload: JsonObject): Release | undefined {
  if (isObject(payload.release)) return fromRelease(payload.release);
  if (isObject(payload.package)) return fromPackage(payload.package);
  if (isObject(payload.registry_package)) return fromPackage(payload.registry_package);
  return undefined;
}

function fromRelease(release: JsonObject): Release {
  return {
    tag: textAt(release, 'tag_name'),
    name: textAt(release, 'name'),
    body: textAt(release, 'body'),
    draft: flagAt(release, 'draft'),
    prerelease: flagAt(release, 'prerelease'),
    url: textAt(release, 'html_url'),
  };
}

function fromPackage(pack: JsonObject): Release {
  const version = objectAt(pack, 'package_version');
  return {
    tag: textAt(version, 'tag_name'),
    name: [textAt(pack, 'name'), textAt(version, 'version')].filter((part) => part !== '').join(' '),
    body: textAt(version, 'body') || textAt(version, 'description') || textAt(pack, 'description'),
    draft: flagAt(version, 'draft'),
    prerelease: flagAt(version, 'prerelease'),
    url: textAt(pack, 'html_url') || textAt(version, 'html_url'),
  };
}
