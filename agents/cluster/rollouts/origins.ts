import { readObject, readObjects, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { joinParts } from '../../context/tools/node-tool.ts';
import {
  CHANGE_CAUSE,
  findCommit,
  inferCommit,
  isVersion,
  MANIFEST_COMMIT_KEYS,
  type Provenance,
  readProvenance,
} from '../commits.ts';
import { formatSome } from '../render.ts';
import { formatImages } from '../summaries/workloads.ts';
import type { Rollout } from './rollout.ts';

/** Where one revision of a workload came from. */
export interface Origins {
  readonly clues: readonly Clue[];
  readonly images: string;
  readonly hasSidecars: boolean;
}

interface Clue extends Provenance {
  /** Like `image tag of app`. Clues of two revisions are compared if it is the same. */
  readonly source: string;
  /** An image tag, or a label that is read like one. */
  readonly tag?: string;
  readonly version?: string;
  /** The name of the image that has the tag. */
  readonly image?: string;
  readonly isOfManifests?: boolean;
}

const VERSION_LABELS: readonly string[] = ['app.kubernetes.io/version', 'tags.datadoghq.com/version', 'version'];

/**
 * @param template with its values withheld, so that variables count only if the operator allows them
 * @param described the objects whose labels and annotations describe the revision, the most specific first
 */
export function findOrigins(template: JsonObject, described: readonly JsonObject[]): Origins {
  const containers = readObjects(template, 'spec.containers');
  const all = [...containers, ...readObjects(template, 'spec.initContainers')];
  const listEntries = (field: string) =>
    Object.entries(Object.assign({}, ...described.map((each) => readObject(each, `metadata.${field}`)).reverse()));
  const toClue = (place: string, key: string, value: unknown): Clue => ({
    source: `${place} ${key}`,
    isOfManifests: MANIFEST_COMMIT_KEYS.includes(key),
    ...(place === 'label' && VERSION_LABELS.includes(key) ? parseTag(String(value)) : readProvenance(key, value)),
  });
  const clues = [
    ...all.map((each) => ({
      source: `image tag of ${each.name}`,
      image: readImageName(each),
      ...parseTag(readTag(each)),
    })),
    ...listEntries('annotations').map(([key, value]) => toClue('annotation', key, value)),
    ...listEntries('labels').map(([key, value]) => toClue('label', key, value)),
    ...containers
      .flatMap((each) => readObjects(each, 'env'))
      .map(({ name, value }) => toClue('variable', String(name), value)),
  ];
  return { clues, images: formatImages(template), hasSidecars: containers.length > 1 };
}

function readImageName(container: JsonObject): string {
  return readText(container, 'image').replace(/(?::[\w.-]{1,128})?(?:@.*)?$/s, '');
}

function readTag(container: JsonObject): string {
  return /^[^@]*:([\w.-]{1,128})(?:@|$)/.exec(readText(container, 'image'))?.[1] ?? '';
}

function parseTag(tag: string): Pick<Clue, 'tag' | 'commit' | 'version'> {
  const commit = findCommit(tag);
  return commit === undefined && isVersion(tag) ? { tag, version: tag } : { tag, commit };
}

/** Adds the commits that only a comparison with the tags of all revisions reveals. */
export function completeOrigins(origins: Origins, all: readonly Origins[]): Origins {
  const everyClue = all.flatMap(({ clues }) => clues);
  const clues = origins.clues.map((clue) => {
    if (clue.tag === undefined || clue.commit !== undefined) return clue;
    const others = everyClue.flatMap(({ source, tag = [] }) => (source === clue.source ? tag : []));
    const commit = inferCommit(clue.tag, others);
    return commit === undefined ? clue : { ...clue, commit, version: undefined };
  });
  return { ...origins, clues };
}

export function hasCommit({ clues }: Origins): boolean {
  return clues.some(({ commit, isOfManifests }) => commit !== undefined && !isOfManifests);
}

function findEarlier({ source }: Clue, before: Origins | undefined): Clue | undefined {
  return before?.clues.find((clue) => clue.source === source);
}

function pairClues(origins: Origins, before: Origins | undefined) {
  const pairs = origins.clues.map((clue) => ({ clue, is: readRef(clue), was: readRef(findEarlier(clue, before)) }));
  // Beside a commit, a version that stays is usually that of a sidecar or a chart.
  return pairs.filter(({ clue, is, was }) => is && (clue.commit || (was && was !== is) || !hasCommit(origins)));
}

/** Returns how the commits and versions of the application changed. */
export function listSteps(origins: Origins, before: Origins): (Rollout['steps'][number] & { isCommit: boolean })[] {
  const pairs = pairClues(origins, before);
  const listImages = (was: string, is: string) =>
    pairs.flatMap(({ clue, ...pair }) =>
      pair.was === was && pair.is === is && clue.image === findEarlier(clue, before)?.image ? (clue.image ?? []) : [],
    );
  const named = origins.clues.find(({ repository }) => repository !== undefined)?.repository;
  // With sidecars, a version that only an image shows may belong to a sidecar, and so to another repository.
  const isOwn = (is: string) => !origins.hasSidecars || pairs.some((pair) => pair.is === is && !pair.clue.image);
  const steps = pairs.flatMap(({ clue, was, is }) =>
    was && is && was !== is && !clue.isOfManifests
      ? [
          {
            was,
            is,
            images: listImages(was, is),
            isCommit: !clue.version,
            ...(named && isOwn(is) && { repository: named }),
          },
        ]
      : [],
  );
  return steps.filter((step) => step === steps.find(({ was, is }) => was === step.was && is === step.is));
}

/** Returns one indented line for each commit or version, with its predecessor and its sources. */
export function formatOrigins(origins: Origins, before: Origins | undefined): string[] {
  const pairs = pairClues(origins, before);
  const named = origins.clues.find(({ repository }) => repository !== undefined);
  const groups = Map.groupBy(pairs, ({ clue, is, was }) => JSON.stringify([clue.isOfManifests === true, is, was]));
  const rows = [...groups.values()].map((group) => {
    const [{ clue, is, was } = {}] = group;
    const clues = group.map((each) => each.clue);
    const isOnlyMetadata = !clues.some(({ image }) => image);
    // An image may be a sidecar's, built from another repository. So with sidecars, only metadata links a repository.
    const isOwn = !clue?.isOfManifests && (!origins.hasSidecars || clues.some(({ image }) => !image));
    const repository = isOwn ? (clue?.repository ?? named?.repository) : undefined;
    const remarks = [
      formatSome(clues.map(({ source }) => source)),
      clue?.version && 'may be a git tag',
      was === is && (isOnlyMetadata && origins.images !== before?.images ? STALE : 'unchanged'),
    ];
    const subject = `${clue?.isOfManifests ? 'manifests' : 'application'} ${clue?.version ? 'version' : 'commit'}`;
    return { repository, text: ` ${subject} ${formatStep(was, is ?? '', repository)} (${joinParts(remarks, '; ')})` };
  });
  // Kubernetes copies a change cause to later revisions until somebody replaces it.
  const cause = origins.clues.find(
    (clue) => clue.pullRequest && clue.pullRequest !== findEarlier(clue, before)?.pullRequest,
  );
  return [
    ...rows.map(({ text }) => text),
    named && !rows.some(({ repository }) => repository) && ` repository ${named.repository} (${named.source})`,
    cause && ` pull request #${cause.pullRequest} (annotation ${CHANGE_CAUSE})`,
  ].filter((line) => typeof line === 'string');
}

const STALE = 'unchanged although an image changed, so it may be outdated';

function readRef(clue: Clue | undefined): string | undefined {
  return clue?.commit ?? clue?.version;
}

/** `was 1111111, is 2222222 in acme/shop` */
export function formatStep(was: string | undefined, is: string, repository?: string): string {
  return joinParts([was && was !== is ? `was ${was}, is ${is}` : is, repository], ' in ');
}
