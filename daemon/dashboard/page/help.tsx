import { isHelpOpen, VIEW_KEYS } from './keys.ts';
import { Dialog } from './parts/dialog.tsx';
import { Facts } from './parts/facts.tsx';

const KEYS: readonly (readonly [string, string])[] = [
  ['/', 'search'],
  ['j, k', 'next, previous row'],
  ['Enter', 'open the row'],
  ...Object.entries(VIEW_KEYS).map(([key, view]) => [`g ${key}`, view] as const),
  ['?', 'this list'],
];

export function Help() {
  if (!isHelpOpen.value) return null;
  const close = () => {
    isHelpOpen.value = false;
  };
  return (
    <Dialog title="Keyboard shortcuts" close={close}>
      <Facts rows={KEYS} />
    </Dialog>
  );
}
