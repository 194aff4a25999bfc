import { renderFacts } from '../../output/facts.ts';
import type { Rendering } from '../../output/rendering.ts';

export interface EditorView {
  readonly url: string;
  readonly password: string;
}

export const editorRendering: Rendering<EditorView> = {
  names: ({ url }) => [url],
  table: ({ url, password }, display) => {
    const rows = renderFacts(
      [
        ['editor', url],
        ['password', password],
      ],
      display,
      '',
    );
    return `${rows}\nThe editor is available until the run ends or you press Ctrl-C.\n`;
  },
};
