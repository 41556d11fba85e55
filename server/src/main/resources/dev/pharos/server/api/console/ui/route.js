// The whole view is in the URL, as in #/services?service=orders&revision=42, so every link can be shared.
import { shared } from './view.js';

/** The parameters that persist across pages. */
const LASTING = ['revision', 'time', 'registry'];

function parse() {
  const [, page, query] = location.hash.match(/^#\/([a-z]*)\??(.*)$/s) ?? [];
  return { page: page || 'overview', params: Object.fromEntries(new URLSearchParams(query)) };
}

export const route = shared(parse());
addEventListener('hashchange', () => route.set(parse()));

export function queryOf(params) {
  const present = Object.entries(params).filter(([, value]) => value !== undefined && value !== '');
  const query = new URLSearchParams(present).toString().replaceAll('%2F', '/').replaceAll('%3A', ':');
  return query && `?${query}`;
}

export function lastingParams() {
  return Object.fromEntries(LASTING.map(name => [name, route.get().params[name]]));
}

export function linkTo(page, params = {}) {
  return `#/${page}${queryOf({ ...lastingParams(), ...params })}`;
}

/** Returns a link to the current view with some other parameters. */
export function linkWith(params) {
  return linkTo(route.get().page, { ...route.get().params, ...params });
}

export function linkToKey(key, params = {}) {
  return linkTo('keys', { prefix: key.slice(0, key.lastIndexOf('/') + 1), key, ...params });
}

/** Changes parameters without a new entry in the browser's history. */
export function replaceParams(params) {
  location.replace(linkWith(params));
}
