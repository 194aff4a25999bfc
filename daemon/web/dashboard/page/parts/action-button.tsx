import { signal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import type { AccessRole } from '#protocols/api/access.ts';
import { useAction } from '../actions.ts';
import { ApiError, describeError } from '../api.ts';
import { author, hasRole } from '../me.ts';
import { route } from '../router.ts';
import { ActionForm, KEEP_INPUT } from './action-form.tsx';
import { Dialog } from './dialog.tsx';
import { CodeText } from './fix.tsx';
import { Text } from './text.tsx';

interface ActionButtonProps {
  /** Calls `runAction`. Gets the trimmed text of the dialog, and a newer state if the person decides anyway. */
  readonly run: (input: string, current?: string) => Promise<unknown>;
  readonly children: string;
  /** Default: operator. */
  readonly role?: AccessRole;
  /** If set, a dialog describes the action and asks for confirmation. */
  readonly confirm?: string;
  /** If set, the dialog asks for a text with this label. */
  readonly asks?: string;
  /** The text is optional. */
  readonly isOptional?: boolean;
  readonly isMain?: boolean;
  /** Extra content of the dialog, such as the text to approve. */
  readonly shown?: ComponentChildren;
}

interface OpenAction extends ActionButtonProps {
  /** Why the node refused the action, and the state with which the person can decide anyway, if they can. */
  readonly refusal?: { readonly text: string; readonly current?: string };
}

/** The action whose dialog is open, as it was at the click. It outlives its button, which a live update may remove. */
const opened = signal<OpenAction | undefined>(undefined);

// A dialog belongs to its page, and to the person who opened it.
for (const owner of [route, author]) {
  owner.subscribe(() => {
    opened.value = undefined;
  });
}

/** If somebody else has decided meanwhile, a dialog says so, and asks whether to decide anyway. */
async function runOrAsk(action: OpenAction, input: string): Promise<void> {
  try {
    await action.run(input, action.refusal?.current);
    if (opened.value === action) opened.value = undefined;
  } catch (error) {
    if (!(error instanceof ApiError) || !error.isStateChanged) throw error;
    if (error.current === undefined && opened.value !== action) throw error;
    opened.value = { ...action, refusal: { text: describeError(error), current: error.current } };
  }
}

/** A button that changes something. Disabled, with the reason, if the user lacks the role. */
export function ActionButton(props: ActionButtonProps) {
  const { children, role = 'operator', confirm, asks, isMain = false } = props;
  const [isBusy, start] = useAction();
  const isAllowed = hasRole(role);
  const press = () => {
    if (confirm === undefined && asks === undefined) void start(() => runOrAsk(props, ''));
    else opened.value = { ...props };
  };
  return (
    <button
      type="button"
      class={isMain ? 'main' : ''}
      disabled={!isAllowed}
      // A disabled button would lose the focus.
      aria-disabled={isBusy || undefined}
      title={isAllowed ? undefined : `Requires the ${role} role`}
      onClick={press}
    >
      {children}
    </button>
  );
}

/** The dialog of the `ActionButton` that was pressed. It stays open until the action succeeds or the user leaves. */
export function ActionDialog() {
  const action = opened.value;
  if (action === undefined) return null;
  const { children, role, confirm, asks, isOptional = false, shown, refusal } = action;
  const label = refusal?.current ? `${children} anyway` : children;
  const isOver = refusal !== undefined && refusal.current === undefined;
  const draftKey = `${location.pathname} ${children} ${confirm}`;
  // Escape keeps the input for the next time.
  const close = () => {
    if (opened.value === action) opened.value = undefined;
  };
  const discard = () => {
    sessionStorage.removeItem(draftKey);
    close();
  };
  const back = (
    <button type="button" onClick={discard}>
      Back
    </button>
  );
  const submit = async ({ said = '' }) => {
    await runOrAsk(action, said);
    return opened.value === undefined ? undefined : KEEP_INPUT;
  };
  return (
    <Dialog title={label} close={close}>
      <ActionForm label={label} role={role} draftKey={draftKey} isBlocked={isOver} buttons={back} run={submit}>
        {refusal && <Refusal key={refusal.text} text={refusal.text} />}
        {confirm && (
          <p>
            <CodeText>{confirm}</CodeText>
          </p>
        )}
        {shown}
        {asks && (
          <label>
            {asks}
            <textarea name="said" rows={3} required={!isOptional} autofocus />
          </label>
        )}
      </ActionForm>
    </Dialog>
  );
}

/** Takes the focus, so that a second Enter overrules nobody. */
function Refusal({ text }: { readonly text: string }) {
  const box = useRef<HTMLParagraphElement>(null);
  useEffect(() => box.current?.focus(), []);
  return (
    <p ref={box} class="banner" role="alert" tabIndex={-1}>
      <Text>{text}</Text>
    </p>
  );
}
