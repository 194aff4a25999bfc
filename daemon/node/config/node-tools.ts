import type { Secret, SecretRef } from './secret.ts';
import type { SecretForm } from './secret-text.ts';
import type { ToolSettings } from './sections/tools.ts';

/** The section `tools` with its secrets read. */
export interface ToolsConfig extends Pick<ToolSettings, 'kubernetes'> {
  readonly prometheus: Omit<ToolSettings['prometheus'], 'token'> & { readonly token?: Secret };
  readonly mcp: readonly (Omit<ToolSettings['mcp'][number], 'token' | 'secrets'> & {
    readonly token?: Secret;
    readonly secrets: Readonly<Record<string, Secret>>;
  })[];
}

/** For a process that runs no generals. */
export const NO_TOOLS: ToolSettings = {
  kubernetes: { enabled: false, namespaces: [], apiGroups: [], showValues: [] },
  prometheus: { headers: {} },
  mcp: [],
};

/** Returns the names of the configured tools, as they appear in the node's card. */
export function listToolNames({ kubernetes, prometheus, mcp }: ToolSettings | ToolsConfig): string[] {
  return [
    ...(kubernetes.enabled ? ['kubernetes'] : []),
    ...(prometheus.url === undefined ? [] : ['prometheus']),
    ...mcp.map(({ name }) => `mcp:${name}`),
  ];
}

export function resolveToolPaths(tools: ToolSettings, absolute: (ref: SecretRef) => SecretRef): ToolSettings {
  const withToken = <T extends { token?: SecretRef }>(service: T): T => ({
    ...service,
    ...(service.token && { token: absolute(service.token) }),
  });
  const mcp = tools.mcp.map((server) => ({
    ...withToken(server),
    secrets: Object.fromEntries(Object.entries(server.secrets).map(([name, ref]) => [name, absolute(ref)])),
  }));
  return { ...tools, prometheus: withToken(tools.prometheus), mcp };
}

export async function readToolSecrets(
  { kubernetes, prometheus: { token, ...prometheus }, mcp }: ToolSettings,
  read: (name: string, ref: SecretRef, form?: SecretForm) => Promise<Secret>,
): Promise<ToolsConfig> {
  const servers = mcp.map(async ({ token: own, secrets, ...server }, index) => {
    const key = `tools.mcp[${index}]`;
    const variables = Object.entries(secrets).map(async ([name, ref]) => {
      return [name, await read(`${key}.secrets.${name}`, ref)] as const;
    });
    return {
      ...server,
      secrets: Object.fromEntries(await Promise.all(variables)),
      ...(own && { token: await read(`${key}.token`, own, 'token') }),
    };
  });
  return {
    kubernetes,
    mcp: await Promise.all(servers),
    prometheus: { ...prometheus, ...(token && { token: await read('tools.prometheus.token', token, 'token') }) },
  };
}

export function listToolSecrets({ prometheus, mcp }: ToolsConfig): readonly (Secret | undefined)[] {
  return [prometheus.token, ...mcp.flatMap(({ token, secrets }) => [token, ...Object.values(secrets)])];
}
