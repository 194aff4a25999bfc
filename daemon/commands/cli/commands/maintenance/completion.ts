import { COMPLETION_FLAG, getString } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';

/** yargs chooses its format by $SHELL. All three scripts read the fish format: word, tab, description. */
const QUERY = `env SHELL=fish mindmesh ${COMPLETION_FLAG}`;

/** yargs's own scripts split ids at colons in bash, require bash 4, and do not complete files in fish. */
export const SCRIPTS: Readonly<Record<string, string>> = {
  bash: `# bash completion for mindmesh: source <(mindmesh completion bash)
_mindmesh() {
  local word previous='' line words=()
  # bash splits words at : and =, and replaces only what follows the last one.
  for word in "\${COMP_WORDS[@]:0:COMP_CWORD + 1}"; do
    if [[ $word == [:=] || $previous == [:=] ]]; then words[\${#words[@]} - 1]+=$word; else words+=("$word"); fi
    previous=$word
  done
  word=\${words[\${#words[@]} - 1]}
  COMPREPLY=()
  while IFS=$'\\t' read -r line _; do
    COMPREPLY+=("\${line#"\${word%"\${word##*[:=]}"}"}")
  done < <(${QUERY} "\${words[@]:1}" 2>/dev/null)
}
complete -o default -F _mindmesh mindmesh
`,
  zsh: `#compdef mindmesh
# zsh completion for mindmesh: source <(mindmesh completion zsh)
_mindmesh() {
  local -a lines=(\${(f)"$(${QUERY} "\${(@)words[2,CURRENT]}" 2>/dev/null)"})
  lines=("\${(@)\${(@)lines//:/\\\\:}/$'\\t'/:}")
  if (( $#lines )); then _describe mindmesh lines; else compset -P '--*='; _files; fi
}
if [[ $funcstack[1] == _mindmesh ]]; then _mindmesh "$@"; else compdef _mindmesh mindmesh; fi
`,
  fish: `# fish completion for mindmesh: mindmesh completion fish | source
function __mindmesh_complete
    set -l words (commandline -opc)
    set -l current (commandline -ct)
    ${QUERY} $words[2..] "$current" 2>/dev/null | string match -r '.+'
    or __fish_complete_path "$current"
end
complete -c mindmesh -f -a '(__mindmesh_complete)'
`,
};

export const run: CommandHandler = async (args, terminal) => {
  terminal.stdout.write(SCRIPTS[getString(args, 'shell') ?? ''] ?? '');
  return EXIT.ok;
};
