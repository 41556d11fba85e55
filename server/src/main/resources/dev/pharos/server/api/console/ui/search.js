// The search that the key "/" opens: pages, services and keys.
import { load } from './api.js';
import { showKey } from './bytes.js';
import { Modal } from './components.js';
import { lastingParams, linkTo, linkToKey } from './route.js';
import { t } from './text.js';
import { html, useEffect, useState } from './view.js';

const MAX_PER_KIND = 8;

async function find(text, signal) {
  const [registry, keys] = await Promise.all([
    load('services', { ...lastingParams(), filter: text }, signal),
    load('search', { ...lastingParams(), text }, signal),
  ]);
  return [
    ...registry.services.slice(0, MAX_PER_KIND).map(({ name }) => [t('Service'), name, linkTo('services', { service: name })]),
    ...keys.entries.slice(0, MAX_PER_KIND).map(({ key }) => [t('Key'), showKey(key), linkToKey(key)]),
  ];
}

/** Moves the focus through the field and the results with the arrow keys. */
function onKeyDown(event) {
  const stops = [...event.currentTarget.querySelectorAll('input, a')];
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (step) {
    event.preventDefault();
    stops.at((stops.indexOf(document.activeElement) + step) % stops.length).focus();
  } else if (event.key === 'Enter' && !event.isComposing && event.target === stops[0]) {
    event.preventDefault();
    stops[1]?.click();
  }
}

export function SearchDialog({ pages, onClose }) {
  const [text, setText] = useState('');
  const [found, setFound] = useState({});
  useEffect(() => {
    if (!text) return undefined;
    const stop = new AbortController();
    const timer = setTimeout(() => find(text, stop.signal).then(
      results => setFound({ text, results }),
      error => stop.signal.aborted || setFound({ text, results: [], error }),
    ), 120);
    return () => {
      clearTimeout(timer);
      stop.abort();
    };
  }, [text]);
  const results = [
    ...Object.entries(pages)
      .filter(([, page]) => page.title().toLowerCase().includes(text.toLowerCase()))
      .map(([name, page]) => [t('Page'), page.title(), linkTo(name)]),
    ...(found.text === text ? found.results : []),
    ...(text ? [[t('Search'), t('All keys and values with “{text}”', { text }), linkTo('keys', { text, values: true })]] : []),
  ];
  return html`<${Modal} label=${t('Search')} onClose=${onClose}>
    <div class="palette" onKeyDown=${onKeyDown}>
      <input type="text" aria-label=${t('Search')} placeholder=${t('Pages, services and keys')} spellcheck=${false}
        onInput=${event => setText(event.target.value.trim())} />
      ${found.text === text && found.error && html`<div class="notice bad" role="alert">${found.error.message}</div>`}
      <ul>
        ${results.map(([kind, name, link]) => html`<li key=${link}>
          <a href=${link} onClick=${onClose}><span>${name}</span><small>${kind}</small></a>
        </li>`)}
      </ul>
      <div class="actions end"><button onClick=${onClose}>${t('Close')}</button></div>
    </div>
  <//>`;
}
