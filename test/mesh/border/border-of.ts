import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SignedCredentials } from '../../../daemon/adapters/credentials/credentials.ts';
import { signRevocations } from '../../../daemon/adapters/credentials/issue.ts';
import { CredentialRecord } from '../../../daemon/adapters/credentials/record.ts';
import { type BorderNode, type BorderOptions, createBorder } from '../../../daemon/adapters/mesh/border/border.ts';
import { createIdentity } from '../../../daemon/adapters/mesh/ed25519.ts';
import { createRuntime } from '../../../daemon/adapters/runtime/runtime.ts';
import type { PeerId } from '../../../protocols/ids.ts';
import type { Credential } from '../../../protocols/orgs/credential.ts';
import type { KnownOrg } from '../../../roles/ports/orgs/org-policy.ts';
import type { Runtime } from '../../../roles/ports/runtime.ts';
import { type CountingMeter, countingMeter } from '../../fakes/manual-runtime.ts';
import type { TestOrg } from '../../fakes/orgs.ts';
import { type LogLine, newKey, recorder, stopAtEnd } from '../mesh-of.ts';

/** One border with its parts, as a test sees it. */
export interface TestBorder {
  readonly org: TestOrg;
  readonly peer: PeerId;
  readonly border: BorderNode;
  readonly meter: CountingMeter;
  readonly lines: readonly LogLine[];
  readonly credentials: SignedCredentials;
  readonly record: CredentialRecord;
  /** The credential of this node. */
  own: Credential | undefined;
  /** Replaces the orgs of the policy. A border brings its address, an org has none. */
  know(orgs: readonly (TestOrg | TestBorder | KnownOrg)[]): void;
  /** Lets this node learn that the org revoked the peers. */
  revoke(org: TestOrg, ...peers: readonly PeerId[]): Promise<void>;
  /** Ends all waits of exactly this duration. */
  skip(ms: number): void;
}

const folder = await mkdtemp(join(tmpdir(), 'mindmesh-border-'));
stopAtEnd(() => rm(folder, { recursive: true }));
let files = 0;

/**
 * A border that is not started, with real credentials and a policy that names no org.
 * @param clock replaces real time
 */
export async function newBorder(
  org: TestOrg,
  options: Partial<BorderOptions> = {},
  clock: Partial<Runtime> = {},
): Promise<TestBorder> {
  const privateKey = await newKey();
  const identity = createIdentity(privateKey);
  const lines: LogLine[] = [];
  const { runtime, skip } = skippable({ ...createRuntime(recorder(lines)), ...clock });
  const meter = countingMeter();
  let orgs: readonly KnownOrg[] = [];
  const listeners: (() => void)[] = [];
  const record = await CredentialRecord.open(join(folder, `${files++}.json`));
  const credentials = new SignedCredentials(
    { org: org.name, network: 'mindmesh' },
    {
      identity,
      runtime,
      keysOf: (name) => (name === org.name ? [org.root.key] : (orgs.find((one) => one.name === name)?.keys ?? [])),
      record,
      own: () => test.own,
    },
  );
  const border = createBorder(
    { listen: { host: '127.0.0.1', port: 0 }, inboundPerSecond: 10_000, ...options },
    {
      privateKey,
      credentials,
      policy: { orgs: () => orgs, onChange: (listener) => void listeners.push(listener) },
      runtime,
      meter,
    },
  );
  stopAtEnd(() => border.stop());
  const test: TestBorder = {
    org,
    peer: identity.peer,
    border,
    meter,
    lines,
    credentials,
    record,
    own: await org.issue(identity.peer),
    know: (next) => {
      orgs = next.map(knownOrg);
      for (const listener of listeners) listener();
    },
    revoke: async (by, ...peers) => {
      const iat = Math.floor(runtime.wall() / 1_000);
      const claims = { iss: by.name, seq: 1, iat, peers: [...peers], credentials: [], issuers: [] };
      await credentials.learn({ list: await signRevocations(claims, by.issuer), issuer: by.certificate });
    },
    skip,
  };
  return test;
}

function knownOrg(one: TestOrg | TestBorder | KnownOrg): KnownOrg {
  if ('border' in one) return { ...knownOrg(one.org), addresses: one.border.addresses().map(placeOf) };
  return 'root' in one ? { name: one.name, keys: [one.root.key], addresses: [] } : one;
}

export function placeOf(address: string): { host: string; port: number } {
  const [host = '', port] = address.split(':');
  return { host, port: Number(port) };
}

/** Real time, except that a test can end the waits of one duration. */
function skippable(runtime: Runtime): { runtime: Runtime; skip: (ms: number) => void } {
  const waits = new Set<{ readonly ms: number; readonly end: () => void }>();
  const after: Runtime['after'] = (ms, run) => {
    const end = () => {
      stop();
      run();
    };
    const cancel = runtime.after(ms, end);
    const wait = { ms, end };
    const stop = () => {
      cancel();
      waits.delete(wait);
    };
    waits.add(wait);
    return stop;
  };
  return {
    runtime: { ...runtime, after },
    skip: (ms) => {
      for (const wait of [...waits]) if (wait.ms === ms) wait.end();
    },
  };
}
