import { usageError } from '../../../args.ts';
import type { InitContext } from '../context.ts';
import { parseWebUrl } from '../repository-address.ts';

const KEY_OPTION = 'tailnet-key';

/**
 * Saves the auth key of a tailnet under the name that the installers read. Only a Pod can try it, which uses it up.
 * @param isFirstRun whether to ask without the option
 */
export async function setUpTailnet(
  { args, questions, files, checklist }: InitContext,
  isFirstRun: boolean,
): Promise<void> {
  const text = 'Auth key of a tailnet that connects to other clusters or organisations (or press Enter)';
  const key = isFirstRun || args[KEY_OPTION] !== undefined ? await questions.askSecret(KEY_OPTION, text) : undefined;
  if (key === undefined && args.headscale === undefined) return;
  const server = await questions.ask({
    option: 'headscale',
    text: 'URL of your Headscale server (or none, for Tailscale)',
    fallback: 'none',
    parse: (answer) => {
      if (answer === 'none') return undefined;
      if (parseWebUrl(answer)) return answer.replace(/\/$/, '');
      throw usageError('expected a URL like https://headscale.example.com, or none');
    },
  });
  if (server !== undefined && files.isHelm) await files.saveValues({ 'tailnet.loginServer': server });
  else if (server !== undefined) await files.saveSecret('tailnet-options', `--login-server=${server}`);
  if (key === undefined) return;
  await files.saveSecret(KEY_OPTION, key.reveal());
  checklist.tick('Saved the auth key of the tailnet, which the install will try');
}
