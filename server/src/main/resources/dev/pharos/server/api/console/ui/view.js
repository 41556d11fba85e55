// Preact and htm, and a value that components can follow.
import { h } from './vendor/preact.js';
import { useEffect, useState } from './vendor/hooks.js';
import htm from './vendor/htm.js';

export { render } from './vendor/preact.js';
export { useEffect, useLayoutEffect, useMemo, useRef, useState } from './vendor/hooks.js';

export const html = htm.bind(h);

/** A value outside the components. Components that call `use` rerender when it is set. */
export function shared(value) {
  const listeners = new Set();
  return {
    get: () => value,
    set(next) {
      value = next;
      listeners.forEach(listener => listener(next));
    },
    use() {
      const [, setSeen] = useState(value);
      useEffect(() => {
        listeners.add(setSeen);
        setSeen(value);
        return () => listeners.delete(setSeen);
      }, []);
      return value;
    },
  };
}

/** A shared string in local storage, synchronized across tabs. */
export function stored(name, fallback) {
  const key = `pharos.${name}`;
  const value = shared(localStorage.getItem(key) ?? fallback);
  addEventListener('storage', event => event.key === key && value.set(event.newValue ?? fallback));
  return {
    ...value,
    set(next) {
      localStorage.setItem(key, next);
      value.set(next);
    },
  };
}
