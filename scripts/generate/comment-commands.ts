// Generates docs/reference/comment-commands.md from the table of comment commands.
import { renderCommentCommands } from './render/comment-commands.ts';
import { writeGenerated } from './render/write-generated.ts';

writeGenerated('docs/reference/comment-commands.md', renderCommentCommands());
