// All calls to the server: the session, the data of pages, and changes through the JSON gateway.
import { toBase64, utf8 } from './bytes.js';
import { queryOf } from './route.js';
import { t } from './text.js';
import { stored, useEffect, useState } from './view.js';

const RECONNECT_MILLIS = [200, 1000, 2000, 5000];

/** The server sends something at least every five seconds. */
const SILENCE_MILLIS = 8000;
const CALL_TIMEOUT_MILLIS = 20_000;

/** One half of the session; the other one is in a cookie that scripts can't read. */
const csrfToken = stored('csrf-token', '');

/** Kept until the page is unloaded, to replace an expired token, as etcd clients do. */
let credentials;

/** A cluster without a leader can't issue a token, but each member can check a password for reads. */
let sendsPassword = false;

let clockOffset = 0;

/** The time on the server's clock, to which all times of the pages refer. */
export const serverNow = () => Date.now() + clockOffset;

class ApiError extends Error {
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

async function send(path, { method = 'GET', body, accept = 'application/json', signal }) {
  const response = await fetch(path, {
    method,
    body: body && JSON.stringify(body),
    headers: {
      Accept: accept,
      'X-Pharos-Csrf': csrfToken.get() || 'none',
      ...(sendsPassword && credentials && { Authorization: `Basic ${toBase64(utf8(`${credentials.name}:${credentials.password}`))}` }),
    },
    signal: signal ?? AbortSignal.timeout(CALL_TIMEOUT_MILLIS),
  });
  if (!response.ok) {
    const problem = await response.json().catch(() => ({}));
    const text = problem.message ?? problem.error ?? `HTTP ${response.status}`;
    const message = /permission denied/.test(text) ? t('Permission denied. See your roles on the Access page.') : text;
    throw new ApiError(/revision of auth store is old|user name is empty/.test(message) ? 401 : response.status, message);
  }
  return response;
}

/** A request with an expired token has had no effect, so it can be repeated. */
async function sendAsUser(path, options) {
  try {
    return await send(path, options);
  } catch (error) {
    if (error.status !== 401 || !credentials) throw error;
    const { name, password } = credentials;
    await logIn(name, password).catch(failure => {
      if (failure.status === 401) credentials = undefined;
      throw failure;
    });
    return send(path, options);
  }
}

export async function logIn(name, password) {
  let token = `none ${Date.now()}`;
  try {
    token = (await (await send('session', { method: 'POST', body: { name, password } })).json()).csrfToken;
    sendsPassword = false;
  } catch (error) {
    if (error.status !== 503) throw error;
    sendsPassword = true;
  }
  credentials = { name, password };
  csrfToken.set(token);
  await send('api/access', {}).catch(error => {
    if (error.status !== 401) return;
    credentials = undefined;
    throw sendsPassword ? error : new Error(t('Your browser rejected the cookie. Allow cookies, and use HTTPS.'));
  });
}

export async function logOut() {
  credentials = undefined;
  // The member needs the CSRF token to find the session.
  await send('session', { method: 'DELETE' }).finally(() => {
    csrfToken.set('');
    location.reload();
  });
}

// Another tab has logged in or out.
addEventListener('storage', event => {
  if (event.key === 'pharos.csrf-token' && !event.newValue) credentials = undefined;
});

/** Calls the JSON gateway, as in `call('kv/put', {key, value})`. */
export async function call(method, body) {
  return (await sendAsUser(`v3/${method}`, { method: 'POST', body })).json();
}

export async function post(page, body) {
  return (await sendAsUser(`api/${page}`, { method: 'POST', body })).json();
}

export async function load(page, params, signal) {
  return (await sendAsUser(`api/${page}${queryOf(params)}`, { signal })).json();
}

/** Reads server-sent events until the stream ends. EventSource would do that, but can't send a header. */
async function readEvents(url, signal, onEvents) {
  const silence = new AbortController();
  let watchdog;
  const expectData = millis => {
    clearTimeout(watchdog);
    watchdog = setTimeout(() => silence.abort(), millis);
  };
  try {
    expectData(CALL_TIMEOUT_MILLIS);
    const options = { accept: 'text/event-stream', signal: AbortSignal.any([signal, silence.signal]) };
    const reader = (await sendAsUser(url, options)).body.pipeThrough(new TextDecoderStream()).getReader();
    let rest = '';
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      expectData(SILENCE_MILLIS);
      const events = (rest + chunk.value).split('\n\n');
      rest = events.pop();
      const newest = new Map(events.map(event => event.match(/^event: (\w+)\ndata: (.*)$/s).slice(1)));
      onEvents(Object.fromEntries([...newest].map(([name, data]) => [name, JSON.parse(data)])));
    }
  } finally {
    clearTimeout(watchdog);
  }
}

/** Streams a page until the signal aborts, and reconnects after failures. */
async function follow(url, signal, update) {
  for (let failures = 0; !signal.aborted; failures++) {
    try {
      await readEvents(url, signal, events => {
        failures = 0;
        if (!signal.aborted) update(events);
      });
    } catch (error) {
      if (signal.aborted) return;
      update({ error });
      if (error.status < 500) return;
    }
    const pause = RECONNECT_MILLIS[Math.min(failures, RECONNECT_MILLIS.length - 1)];
    await new Promise(resolve => setTimeout(resolve, pause * (0.5 + Math.random())));
  }
}

/**
 * Follows a page. Returns its `data` with the `route` that they belong to, the member's `status`, and the `error` if
 * the stream is down. The data of the previous route stay until the new ones arrive.
 */
export function usePage(route) {
  const [state, setState] = useState({});
  const url = `api/${route.page}${queryOf(route.params)}`;
  const token = csrfToken.use();
  useEffect(() => {
    let stop;
    const update = ({ status, page, error }) => {
      if (status) clockOffset = status.time - Date.now();
      setState(before => ({
        ...before,
        error,
        ...(status && { status }),
        ...(page && { data: page, route }),
        ...(error?.status < 500 && { data: undefined }),
      }));
    };
    // Browsers allow six connections to a server, so a hidden page closes its own before it is frozen.
    const restart = () => {
      stop?.abort();
      stop = new AbortController();
      if (!document.hidden) follow(url, stop.signal, update);
    };
    restart();
    document.addEventListener('visibilitychange', restart);
    return () => {
      document.removeEventListener('visibilitychange', restart);
      stop.abort();
    };
  }, [url, token]);
  return state;
}
