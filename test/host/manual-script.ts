/** A page whose commands can be typed in order, as a shell script. */
export interface ManualScript {
  readonly script: string;
  /** The commands, for a test that counts them. */
  readonly commands: readonly string[];
}

const BLOCK = /^```\w+\n# (\/\S+)\n([\s\S]*?)^```$|^ *```sh\n([\s\S]*?)\n *```$/gm;

/**
 * Turns a page into a script: each line of an `sh` block is a command, and a block that begins with the path of a file
 * is what the file contains.
 */
export function scriptOf(markdown: string): ManualScript {
  const commands: string[] = [];
  const lines = [...markdown.matchAll(BLOCK)].flatMap(([, path = '', text = '', block]) => {
    if (block === undefined) return `cat > ${path} <<'END-OF-FILE'\n${text}END-OF-FILE`;
    return block.split('\n').map((line) => {
      commands.push(line.trim());
      return `echo '== ${commands.length}'\n${line.trim()}`;
    });
  });
  return { script: lines.join('\n'), commands };
}
