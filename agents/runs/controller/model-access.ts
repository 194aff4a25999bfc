/**
 * Returns the variables that point agents to the model gateway, under the names that each of them reads. They
 * authenticate with the run's token (T7).
 */
export function buildModelUrlEnv(gatewayUrl: string): Record<string, string> {
  return { ANTHROPIC_BASE_URL: gatewayUrl, OPENAI_BASE_URL: `${gatewayUrl}/v1` };
}

/** For `JobSpec.secrets`. */
export function buildModelSecretEnv(token: string): Record<string, string> {
  return { ANTHROPIC_AUTH_TOKEN: token, OPENAI_API_KEY: token };
}
