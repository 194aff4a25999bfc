import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type * as z from 'zod';
import { SignedCredentials } from '../../daemon/adapters/credentials/credentials.ts';
import { CredentialRecord } from '../../daemon/adapters/credentials/record.ts';
import { parseDefinitions } from '../../protocols/definitions/parse-definitions.ts';
import { hasCode } from '../../protocols/errors.ts';
import { parsePeerId } from '../../protocols/ids.ts';
import { TOPICS, type Topic } from '../../protocols/names.ts';
import { HelloSchema } from '../../protocols/orgs/border.ts';
import { PresenceSchema } from '../../protocols/presence.ts';
import { decodeRecord, RecordSchema } from '../../protocols/records/record.ts';
import { BorderFrameSchema, encodeHello } from '../../protocols/wire/border-frames.ts';
import {
  DispatchReplyFrameSchema,
  DispatchRequestFrameSchema,
  decodeDispatchReply,
  decodeDispatchRequest,
} from '../../protocols/wire/dispatch-frames.ts';
import { validateGossip } from '../../protocols/wire/gossip-validation.ts';
import { HeadsSchema, LogFrameSchema } from '../../protocols/wire/log-sync.ts';
import { readPolicy } from '../../roles/policy/orgs/read-policy.ts';
import { OrgsFileSchema } from '../../roles/policy/orgs/schema.ts';
import { decodeLogFrame, encodeBatch } from '../../roles/replica/sync/frames.ts';
import { batchOf, ORIGIN } from '../fakes/batches.ts';
import { peerNamed } from '../fakes/cards.ts';
import { fakeIdentity } from '../fakes/fake-identity.ts';
import { type ReplicaNode, startedNode } from '../fakes/replica-node.ts';
import { converse } from './conversation.ts';
import { createForger } from './credentials.ts';
import { damagedBytes, damagedJson, pick, type Random } from './damage.ts';
import { frameOf, jsonIn, plainFrame } from './frame.ts';
import { otherCheckOf } from './other-check.ts';
import { ANSWERS, ASKS, FRAMES, FRONT_MATTER, HEADS, LOG_FRAMES, POLICY, PRESENCES, RECORDS } from './valid.ts';

/** `crash`: how it went wrong. */
export type Outcome = 'accepted' | 'refused' | { readonly crash: string };

/** A kind of input that others send, or write. */
export interface Kind {
  /** Valid ones. */
  readonly valid: readonly Uint8Array[];
  /** Returns a damaged one, which may still be valid. */
  readonly damaged: (random: Random) => Uint8Array;
  /** Says whether it must be refused, without the code under test. */
  readonly mustBeRefused: (input: Uint8Array) => boolean;
  readonly read: (input: Uint8Array, random: Random) => Outcome | Promise<Outcome>;
}

export interface Kinds {
  readonly kinds: Readonly<Record<string, Kind>>;
  close(): Promise<void>;
}

const NOW = 1_800_000_000;
const PEER = parsePeerId('12D3KooWEyoppNCUx8Yx66oV9fJnriXwCcXwDDUA2kj6vnc6iDEp');
const OTHER = parsePeerId(`12D3KooW${'b'.repeat(44)}`);

/** Prepares everything that reads what others send, without a network. */
export async function openKinds(): Promise<Kinds> {
  const folder = await mkdtemp(join(tmpdir(), 'mindmesh-fuzz-'));
  return {
    kinds: {
      ...(await borderKinds(folder)),
      logs: logs(),
      'log-frames': frames(LogFrameSchema, LOG_FRAMES, (bytes) => decodeLogFrame(bytes, PEER)),
      asks: frames(DispatchRequestFrameSchema, ASKS, (bytes) => decodeDispatchRequest(bytes, PEER)),
      answers: frames(DispatchReplyFrameSchema, ANSWERS, (bytes) => decodeDispatchReply(bytes, PEER)),
      heads: gossip(TOPICS.heads, HeadsSchema, HEADS),
      presences: gossip(TOPICS.presence, PresenceSchema, PRESENCES),
      records: texts(RecordSchema, RECORDS, (bytes) => decodeRecord(bytes).ok),
      policies: policies(),
      definitions: definitions(),
    },
    close: () => rm(folder, { recursive: true }),
  };
}

async function borderKinds(folder: string): Promise<Kinds['kinds']> {
  const { org, valid, forged } = await createForger(PEER, OTHER, NOW);
  const credentials = new SignedCredentials(
    { org: 'acme', network: 'mindmesh' },
    {
      identity: fakeIdentity(OTHER),
      runtime: { wall: () => NOW * 1_000 },
      keysOf: (name) => (name === org.name ? [org.root.key] : []),
      record: await CredentialRecord.open(join(folder, 'credentials.json')),
      own: () => undefined,
    },
  );
  const holder = await credentials.check(valid, PEER);
  const isHello = otherCheckOf(HelloSchema);
  const isFrame = otherCheckOf(BorderFrameSchema);
  const hello = encodeHello(valid);
  const hellos: Pick<Kind, 'valid' | 'mustBeRefused' | 'read'> = {
    valid: [hello],
    mustBeRefused: (input) => {
      const header = plainFrame(input)?.header;
      const { node, issuer } = Object(Object(header).credential);
      return !isHello(header) || node !== valid.node || issuer !== valid.issuer;
    },
    read: (input, random) => converse(credentials, [input], { peer: PEER, random }),
  };
  return {
    'first-messages': { ...hellos, damaged: (random) => damagedFrame([{ type: 'hello', credential: valid }], random) },
    credentials: { ...hellos, damaged: (random) => encodeHello(forged(random)) },
    frames: {
      valid: FRAMES.filter(({ type }) => type !== 'reply').map((frame) => frameOf(JSON.stringify(frame))),
      damaged: (random) => damagedFrame(FRAMES, random),
      mustBeRefused: (input) => !isFrame(plainFrame(input)?.header),
      read: (input, random) => converse({ check: async () => holder }, [hello, input], { peer: PEER, random }),
    },
  };
}

/** Frames between nodes of one org. */
function frames(schema: z.ZodType, headers: readonly object[], decode: (bytes: Uint8Array) => unknown): Kind {
  const isValid = otherCheckOf(schema);
  return {
    valid: headers.map((header) => frameOf(JSON.stringify(header))),
    damaged: (random) => damagedFrame(headers, random),
    mustBeRefused: (input) => !isValid(plainFrame(input)?.header),
    read: (input) => outcomeOf(() => decode(input) !== undefined),
  };
}

const REFUSALS = [
  ...([
    'frame-malformed',
    'version-unknown',
    'record-too-large',
    'head-forged',
    'head-forked',
    'chain-broken',
  ] as const),
];

/** @param isAccepted throws an error for what it refuses, or says so */
async function outcomeOf(isAccepted: () => boolean | Promise<boolean>): Promise<Outcome> {
  try {
    return (await isAccepted()) ? 'accepted' : 'refused';
  } catch (error) {
    return REFUSALS.some((code) => hasCode(error, code)) ? 'refused' : { crash: String(error) };
  }
}

/** @param isAccepted reads a text as the product does */
function texts(schema: z.ZodType, values: readonly object[], isAccepted: (bytes: Uint8Array) => boolean): Kind {
  const isValid = otherCheckOf(schema);
  return {
    valid: values.map((value) => Buffer.from(JSON.stringify(value))),
    damaged: (random) => damagedText(values, random),
    mustBeRefused: (input) => !isValid(jsonIn(Buffer.from(input))),
    read: (input) => (isAccepted(input) ? 'accepted' : 'refused'),
  };
}

function gossip(topic: Topic, schema: z.ZodType, messages: readonly object[]): Kind {
  return texts(schema, messages, (bytes) => validateGossip(topic, peerNamed('a'), bytes).verdict === 'accept');
}

/** Batches of records, with the signed end of their log. */
function logs(): Kind {
  const batches = [1, 2, 3].map((length) => batchOf(0, length));
  const valid = batches.map((batch) => Buffer.from(encodeBatch(batch)));
  const parts = valid.map((bytes) => plainFrame(bytes)?.parts ?? []);
  const headers = valid.map((bytes) => Object(plainFrame(bytes)?.header));
  const said = (input: Uint8Array) => {
    const { header, parts: given = [] } = plainFrame(input) ?? {};
    const { type, origin, epoch, from, length } = Object(header);
    return JSON.stringify([type, origin, epoch, from, length, given.map((part) => Buffer.from(part).toString('hex'))]);
  };
  const genuine = new Set(valid.map(said));
  let node: ReplicaNode | undefined;
  return {
    valid,
    damaged: (random) => {
      const at = Math.floor(random() * valid.length);
      const other = pick(parts, random);
      // Signatures, hashes and records of other batches.
      const mixed = (parts[at] ?? []).map((part) => (random() < 0.3 ? pick(other, random) : part));
      const changed = mixed.map((part) => (random() < 0.1 ? damagedBytes(part, random) : part));
      return random() < 0.5
        ? frameOf(JSON.stringify(headers[at]), changed)
        : damagedFrame([headers[at]], random, mixed);
    },
    mustBeRefused: (input) => !genuine.has(said(input)),
    read: async (input) => {
      node ??= await startedNode('reader');
      const { replica } = node;
      const outcome = await outcomeOf(async () => {
        const message = decodeLogFrame(input, ORIGIN.peer);
        return message.type === 'batch' && (await replica.apply(message.batch, ORIGIN.peer)) === 'applied';
      });
      // The next valid batch would be known.
      if (outcome === 'accepted') node = undefined;
      return outcome;
    },
  };
}

/** Keys of a policy that may lack a value. */
const MAY_BE_BLANK = ['orgs', 'tests', 'addresses', 'share', 'accept'];

/** `orgs.yaml`, which may be written as JSON. */
function policies(): Kind {
  const isValid = otherCheckOf(OrgsFileSchema, { isOfPeople: true });
  return {
    valid: [Buffer.from(JSON.stringify(POLICY))],
    // The reader of YAML is slow where much is nested, and only people of the node's own org write policies.
    damaged: (random) => damagedText([POLICY], random, 50),
    mustBeRefused: (input) => {
      const text = Buffer.from(input).toString();
      // People may write names of kinds in capitals.
      const value = jsonIn(Buffer.from(text.toLowerCase()));
      if (value !== undefined) return !isValid(withoutBlanks(value));
      // Of other YAML, at least this text without its end is wrong.
      return JSON.stringify(POLICY).startsWith(text);
    },
    read: (input) =>
      readPolicy(Buffer.from(input).toString(), { file: 'orgs.yaml', self: 'acme' }).ok ? 'accepted' : 'refused',
  };
}

/** The front matter of a general. JSON is YAML. */
function definitions(): Kind {
  const written = JSON.stringify(FRONT_MATTER);
  return {
    valid: [Buffer.from(written)],
    damaged: (random) => damagedText([FRONT_MATTER], random, 50),
    mustBeRefused: (input) => {
      const value = jsonIn(Buffer.from(input));
      if (value === undefined) return written.startsWith(Buffer.from(input).toString());
      const { when, budget, ...others } = Object(value);
      const hasUnknownKey = Object.keys(others).some((key) => !Object.hasOwn(FRONT_MATTER, key));
      return when === undefined || hasUnknownKey || (typeof budget?.turns === 'number' && budget.turns > 12);
    },
    read: (input) => {
      const text = `---\n${Buffer.from(input)}\n---\nAmounts are in cents.\n`;
      return outcomeOf(() => parseDefinitions([{ name: 'billing.md', text }]).problems.length === 0);
    },
  };
}

/** @param levels how deep the keys are that may lack a value */
function withoutBlanks(value: unknown, levels = 3): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value) || levels === 0) return value;
  const entries = Object.entries(value).filter(([key, each]) => each !== null || !MAY_BE_BLANK.includes(key));
  return Object.fromEntries(entries.map(([key, each]) => [key, withoutBlanks(each, levels - 1)]));
}

function damagedText(values: readonly object[], random: Random, mostLevels?: number): Buffer {
  const value = pick(values, random);
  const isInside = random() < 0.8;
  return isInside
    ? Buffer.from(damagedJson(value, random, mostLevels))
    : damagedBytes(Buffer.from(JSON.stringify(value)), random);
}

function damagedFrame(headers: readonly object[], random: Random, parts: readonly Uint8Array[] = []): Uint8Array {
  const header = pick(headers, random);
  const isInside = random() < 0.6;
  return isInside
    ? frameOf(damagedJson(header, random), parts)
    : damagedBytes(frameOf(JSON.stringify(header), parts), random);
}
