import { asObject } from '#lib/json.ts';
import type { WithheldWrite } from '#protocols/api/trial.ts';
import { effectKey } from '#protocols/effects/effects.ts';
import type { Effect, EffectService } from '#roles/ports/effects.ts';
import type { McpConnection } from '#roles/ports/node-tools.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { createDefaultParts, type HandlerParts } from '../handlers.ts';

type OnWithheld = (write: WithheldWrite) => void;

/**
 * Returns the parts of a node with which a general can read, and change nothing. An allowlist, so that parts added later
 * are excluded too. Without a roster it asks no other general, and without workspaces it runs no code.
 */
export function isolateParts(parts: HandlerParts, onWithheld: OnWithheld): HandlerParts {
  const { self, manifests, nodeTools, effects } = parts;
  return {
    ...createDefaultParts(self),
    templates: parts.templates,
    customisations: parts.customisations,
    model: parts.model,
    findEndpoint: parts.findEndpoint,
    offline: parts.offline,
    redact: parts.redact,
    tables: parts.tables,
    runtime: parts.runtime,
    meter: parts.meter,
    forge: parts.forge,
    reviewDefaults: parts.reviewDefaults,
    search: parts.search,
    git: parts.git,
    syntax: parts.syntax,
    sample: parts.sample,
    sources: parts.sources,
    parseFileUrl: parts.parseFileUrl,
    addressesOf: parts.addressesOf,
    alerts: parts.alerts,
    // Nothing is written, so nothing needs a person's approval.
    manifests: new Map([...manifests].map(([name, manifest]) => [name, { ...manifest, approval: [] }])),
    journal: discardRecords(parts),
    effects: effects && withholdEffects(effects, onWithheld),
    nodeTools: nodeTools && {
      cluster: nodeTools.cluster,
      prometheus: nodeTools.prometheus,
      mcp: nodeTools.mcp?.map((server) => withholdMcpWrites(server, onWithheld)),
    },
  };
}

function discardRecords({ self, journal }: HandlerParts): Journal {
  const { epoch } = journal;
  return {
    epoch,
    append: async () => ({ origin: self.peer, epoch, seq: 0 }),
    onCommit: () => undefined,
    read: (position) => journal.read(position),
  };
}

function withholdEffects(effects: EffectService, onWithheld: OnWithheld): EffectService {
  return {
    serves: (kind) => effects.serves(kind),
    perform: async (effect) => {
      const { kind, eventId, slot, name } = effect;
      onWithheld({ kind, target: formatTarget(effect), text: formatBody(effect) });
      return { key: effectKey(eventId, slot, name), ref: { id: 'trial' }, outcome: 'performed' };
    },
  };
}

function formatTarget({ target: { repository = '', number, sha } }: Effect): string {
  if (number !== undefined) return `${repository}#${number}`;
  return sha === undefined ? String(repository) : `${repository}@${String(sha).slice(0, 7)}`;
}

function formatBody({ body }: Effect): string {
  if (typeof body === 'string') return body;
  const { conclusion, title, text, summary, add, comments } = asObject(body);
  const lines = Array.isArray(comments) ? comments.map(asObject) : [];
  const texts = [
    conclusion,
    title,
    text,
    summary,
    Array.isArray(add) ? add.join(', ') : undefined,
    ...lines.map((each) => `${each.path}:${each.line}: ${each.text}`),
  ].filter((each) => typeof each === 'string' && each !== '');
  return texts.length > 0 ? texts.join('\n') : JSON.stringify(body);
}

/** The model sees the same tools as in a real task, but calls of those under `approval` never reach the server. */
function withholdMcpWrites(server: McpConnection, onWithheld: OnWithheld): McpConnection {
  const { name, allowed, approval } = server;
  return {
    name,
    allowed,
    approval: [],
    listTools: () => server.listTools(),
    call: async (tool, args, signal) => {
      if (!approval.includes(tool)) return server.call(tool, args, signal);
      onWithheld({ kind: 'mcp', target: `${tool} of ${name}`, text: JSON.stringify(args) });
      return { text: 'Not executed, because this task is a trial. Continue as if it had succeeded.', isError: false };
    },
  };
}
