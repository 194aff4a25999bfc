import { deflateRawSync, inflateRawSync } from 'node:zlib';
import type { PeerId } from '#protocols/ids.ts';
import { LIMITS } from '#protocols/names.ts';

/** The built-in generals of protocols/generals.ts at the time when this version of the wire format was defined. */
const SPECIALISATIONS = {
  'code-review-general': ['code_review', 'quality', 'best_practices'],
  'architecture-general': ['design', 'architecture', 'patterns'],
  'security-general': ['security', 'vulnerabilities', 'compliance'],
  'deployment-general': ['deployment', 'release', 'cicd'],
  'quality-assurance-general': ['testing', 'qa', 'validation'],
  'analytics-general': ['metrics', 'analysis', 'insights'],
  'documentation-general': ['docs', 'readme', 'guides'],
  'metrics-general': ['performance', 'monitoring', 'observability'],
  'triage-general': ['prioritization', 'triage', 'routing'],
  'priority-general': ['urgency', 'severity', 'escalation'],
  'general-purpose-general': ['general', 'multipurpose'],
  'product-owner-general': ['requirements', 'clarification', 'acceptance_criteria'],
  'developer-general': ['code_generation', 'implementation', 'tests'],
};
const CARD = Object.entries(SPECIALISATIONS).map(([name, specialisations]) => {
  return { name, specialisations, concurrency: 2, capacity: 10 };
});
const LOAD = Object.keys(SPECIALISATIONS).map((name) => ({
  name,
  running: 0,
  queued: 0,
  capacity: 10,
  failureRate: 0,
}));
const AFTER_AUTHOR =
  `","name":"","org":"","cluster":"","region":"eu-central","roles":["general"],"generals":${JSON.stringify(CARD)},"version":"0.1.0"},` +
  `"epoch":"01K","counter":1,"clock":17,"ready":true,"draining":false,"load":${JSON.stringify(LOAD)}}"latencyMs":,"failureRate":0.0`;

/**
 * The compression dictionary: text that recurs in an author's messages, including its id, which the envelope carries
 * too. It is part of the wire format, so a changed dictionary needs a new format version. It shrinks a presence of 1 kB
 * to 110 bytes; every node receives the presence of every other node, sometimes twice.
 */
function buildDictionary(author: PeerId): Uint8Array {
  return Buffer.from(
    `"roles":["aggregator"],["orchestrator"],"sweeps":["{"v":1,"logs":[["${author}","01K{"v":1,"card":{"peer":"${author}${AFTER_AUTHOR}`,
  );
}

/** The first byte of JSON. A packed message that happens to start with it is sent unpacked. */
const BRACE = 0x7b;

export function packGossip(author: PeerId, json: Uint8Array): Uint8Array {
  const packed = deflateRawSync(json, { dictionary: buildDictionary(author) });
  return packed.length < json.length && packed[0] !== BRACE ? packed : json;
}

/**
 * Returns the JSON of a message, packed or not. Returns undefined for damaged bytes and for messages that exceed the
 * size limit once unpacked.
 */
export function unpackGossip(author: PeerId, bytes: Uint8Array): Uint8Array | undefined {
  if (bytes[0] === BRACE || bytes.length > LIMITS.gossipBytes) return bytes;
  try {
    return inflateRawSync(bytes, { dictionary: buildDictionary(author), maxOutputLength: LIMITS.gossipBytes });
  } catch {
    // The caller rejects the message.
    return undefined;
  }
}
