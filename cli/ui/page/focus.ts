/** Returns the keyboard's focus to where it was before the details opened. */
import { useEffect, useRef } from './preact.ts';

export function useReturningFocus(isOpen: boolean): void {
  const opener = useRef<HTMLElement | undefined>(undefined);
  useEffect(() => {
    const remember = ({ target }: FocusEvent): void => {
      if (target instanceof HTMLElement && !target.closest('.chosen')) opener.current = target;
    };
    addEventListener('focusin', remember);
    return () => removeEventListener('focusin', remember);
  }, []);
  const wasOpen = useRef(false);
  useEffect(() => {
    const hasClosed = wasOpen.current && !isOpen;
    wasOpen.current = isOpen;
    if (!hasClosed || document.activeElement !== document.body) return;
    // The opener may be gone: a result of the search, or an address that has moved.
    const target = opener.current?.isConnected ? opener.current : document.getElementById('map');
    target?.focus({ preventScroll: true });
  }, [isOpen]);
}
