const RUNNER_CONFIG = /(?:^|\/)(?:(?:vite|vitest|jest)\.config\.(?:[cm]?[jt]s|json)|bunfig\.toml)$/;

/** Whether a file configures a JavaScript test runner in a way that affects its command. */
export function isRunnerConfig(path: string): boolean {
  return RUNNER_CONFIG.test(path);
}
