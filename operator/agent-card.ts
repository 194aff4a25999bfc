import { A2A_PATH, type AgentCard } from '#protocols/api/mindos.ts';
import { findGeneralKind } from '#protocols/generals.ts';
import type { NodeCard } from '#protocols/presence.ts';
import type { Addressee } from '#roles/policy/asking/directory.ts';

interface Offer {
  readonly name: string;
  readonly specialisations: readonly string[];
}

const MODES = { inputModes: ['text/plain'], outputModes: ['text/plain', 'application/json'] };

/** @param url at which the node was reached, e.g. `http://127.0.0.1:8080` */
export function buildAgentCard(card: NodeCard, url: string, generals: readonly Offer[] = card.generals): AgentCard {
  return {
    name: card.name,
    description: `mindmesh generals of ${card.org} in cluster ${card.cluster}`,
    version: card.version,
    url: `${url}/process`,
    provider: { organization: card.org },
    capabilities: { streaming: false, pushNotifications: false },
    defaultInputModes: ['application/json'],
    defaultOutputModes: ['application/json'],
    securitySchemes: { token: { type: 'http', scheme: 'bearer' } },
    skills: generals.map(({ name, specialisations }) => {
      const title = findGeneralKind(name)?.title ?? name;
      return {
        id: name,
        name: title,
        description: `${title}: ${specialisations.join(', ')}`,
        tags: [...specialisations],
      };
    }),
    peer: card.peer,
  };
}

/** Adds the A2A interface to a card, and changes none of its values. */
export function addA2aInterface(card: AgentCard, url: string): AgentCard {
  return {
    ...card,
    provider: { ...card.provider, url },
    skills: card.skills.map((skill) => ({ ...skill, ...MODES })),
    supportedInterfaces: ['1.0', '0.3'].map((protocolVersion) => ({
      url: `${url}${A2A_PATH}`,
      protocolBinding: 'JSONRPC',
      protocolVersion,
    })),
    securityRequirements: [{ schemes: { token: { list: [] } } }],
  };
}

/** The card of an orchestrator, whose skills are the generals of its whole org. */
export function buildMeshCard(card: NodeCard, addressees: readonly Addressee[], url: string): AgentCard {
  const own = addressees.filter(({ partner }) => partner === undefined);
  const generals = new Map(own.map(({ general: name, specialisations }) => [name, { name, specialisations }]));
  return {
    ...addA2aInterface(buildAgentCard(card, url, [...generals.values()]), url),
    description: `Answers questions with the mindmesh generals of ${card.org}. To choose a skill, set "general" in the metadata of the message to its id.`,
    url: `${url}${A2A_PATH}`,
    protocolVersion: '0.3.0',
    security: [{ token: [] }],
    defaultInputModes: MODES.inputModes,
    defaultOutputModes: MODES.outputModes,
  };
}
