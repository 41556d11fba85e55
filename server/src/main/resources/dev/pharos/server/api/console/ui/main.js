// The frame around all pages: navigation, login, the time slider, and the switch that allows changes.
import { logIn, logOut, usePage } from './api.js';
import { ActionForm, ChangeDialog, Empty, Field, timeStyle } from './components.js';
import { AccessPage } from './pages/access.js';
import { ConfigPage } from './pages/config.js';
import { CoordinationPage } from './pages/coordination.js';
import { HaproxyPage } from './pages/haproxy.js';
import { KeysPage } from './pages/keys.js';
import { LeasesPage } from './pages/leases.js';
import { OverviewPage } from './pages/overview.js';
import { ServicesPage } from './pages/services.js';
import { SitesPage } from './pages/sites.js';
import { TopPage } from './pages/top.js';
import { linkTo, linkWith, route } from './route.js';
import { SearchDialog } from './search.js';
import { formatTime, language, loadLanguage, t, translations } from './text.js';
import { TimeBar } from './timebar.js';
import { html, render, stored, useEffect, useLayoutEffect, useRef, useState } from './view.js';

/** The names are those of the server's pages. Each view gets `data`, `params`, `status`, `canChange`, `canUndo`, `isConnected`. */
const PAGES = {
  overview: { title: () => t('Overview'), View: OverviewPage },
  services: { title: () => t('Services'), View: ServicesPage },
  sites: { title: () => t('Sites'), View: SitesPage },
  config: { title: () => t('Configuration'), View: ConfigPage },
  coordination: { title: () => t('Locks and queues'), View: CoordinationPage },
  keys: { title: () => t('Keys'), View: KeysPage },
  leases: { title: () => t('Leases'), View: LeasesPage },
  haproxy: { title: () => 'HAProxy', View: HaproxyPage },
  top: { title: () => t('Top'), View: TopPage },
  access: { title: () => t('Access'), View: AccessPage },
};

const theme = stored('theme', 'system');

function Setting({ label, setting, options }) {
  return html`<label>${label}
    <select value=${setting.use()} onChange=${event => setting.set(event.target.value)}>
      ${Object.entries(options).map(([value, name]) => html`<option value=${value}>${name}</option>`)}
    </select>
  </label>`;
}

function Settings() {
  return html`<footer class="settings">
    <${Setting} label=${t('Language')} setting=${language} options=${{ en: 'English', zh: '中文' }} />
    <${Setting} label=${t('Theme')} setting=${theme} options=${{ system: t('System'), light: t('Light'), dark: t('Dark') }} />
    <${Setting} label=${t('Times')} setting=${timeStyle} options=${{ relative: t('Relative'), absolute: t('Absolute') }} />
  </footer>`;
}

function Sidebar({ page, status, onSearch }) {
  const problems = status?.problems > 0 && html`<span class="badge ${status.isCritical ? 'bad' : 'warning'}">
    <span class="unseen">${t('Problems')}: </span>${status.problems}
  </span>`;
  return html`<header class="sidebar">
    <a class="brand" href=${linkTo('overview')}><img src="icon.svg" alt="" />Pharos</a>
    <button class="search-button" aria-keyshortcuts="/" onClick=${onSearch}>${t('Search')} <kbd aria-hidden="true">/</kbd></button>
    <nav aria-label=${t('Pages')}>
      ${Object.entries(PAGES).map(([name, { title }]) => html`<a href=${linkTo(name)} aria-current=${name === page ? 'page' : undefined}>
        ${title()} ${name === 'overview' && problems}
      </a>`)}
    </nav>
  </header>`;
}

function Login() {
  const action = ({ name, password }) => logIn(name, password).catch(error => {
    throw error.status === 401 ? new Error(t('Incorrect user name or password.')) : error;
  });
  return html`<div class="login">
    <main class="card">
      <h1 class="brand"><img src="icon.svg" alt="" />${t('Log in to Pharos')}</h1>
      <${ActionForm} action=${action} submit=${t('Log in')}>
        <${Field} label=${t('User')}><input name="name" required autofocus autocomplete="username" /><//>
        <${Field} label=${t('Password')}><input name="password" type="password" autocomplete="current-password" /><//>
      <//>
    </main>
    <${Settings} />
  </div>`;
}

/** Warns if the page may be out of date. */
function Staleness({ status, error }) {
  const others = status?.otherUrls.filter(url => /^https?:/.test(url)) ?? [];
  const links = others.length > 0 && html` ${t('Try another member:')}
    ${others.map(url => html` <a href="${url}/ui/${location.hash}">${url}</a>`)}`;
  let text;
  if (error && !(error.status < 500)) {
    text = status
      ? t('No response from this member since {time}. Retrying.', { time: formatTime(status.time) })
      : t('No response from this member. Retrying.');
    if (error.status) text += ` (${error.message})`;
  } else if (status && !status.hasLeader) {
    text = t('This member has no leader, so the data may be out of date.');
  }
  return html`<div role="alert">${text && html`<div class="notice bad"><strong>${text}</strong>${links}</div>`}</div>`;
}

function RequestError({ error, params }) {
  const isAboutTime = (params.revision || params.time) && (error.status === 410 || /revision|time/.test(error.message));
  return html`<section class="card">
    <${Empty} title=${isAboutTime ? t('Cannot show this point in time') : t('Cannot show this view')} hint=${error.message} />
    <div class="pager">
      <a href=${isAboutTime ? linkWith({ revision: '', time: '' }) : linkTo(route.get().page)}>
        ${isAboutTime ? t('Back to now') : t('Reset the view')}
      </a>
    </div>
  </section>`;
}

function useSearchKey(open) {
  useEffect(() => {
    const onKeyDown = event => {
      const isTyping = event.target.matches('input:not([type=range], [type=checkbox]), textarea, select');
      const isShortcut = (event.key === '/' && !isTyping) || (event.key === 'k' && (event.ctrlKey || event.metaKey));
      if (isShortcut && !document.querySelector('dialog')) {
        event.preventDefault();
        open();
      }
    };
    addEventListener('keydown', onKeyDown);
    return () => removeEventListener('keydown', onKeyDown);
  }, []);
}

function Toolbar({ status, isPast, isEditing, setEditing }) {
  return html`<div class="actions">
    <span class="muted">${t('Member: {member}', { member: status.member })}</span>
    ${status.allowsChanges && html`<label class="switch">
      <input type="checkbox" role="switch" checked=${isEditing && !isPast} disabled=${isPast}
        onChange=${event => setEditing(event.target.checked)} />
      ${t('Allow changes')}
    </label>`}
    ${status.user && html`<button onClick=${logOut}>${t('Log out ({user})', { user: status.user })}</button>`}
  </div>`;
}

function App() {
  const wanted = route.use();
  const current = Object.hasOwn(PAGES, wanted.page) ? wanted : { page: 'overview', params: {} };
  const { page, params } = current;
  const { data, route: shown, status, error } = usePage(current);
  const [isEditing, setEditing] = useState(false);
  const [isSearching, setSearching] = useState(false);
  const heading = useRef();
  const { title, View } = PAGES[page];
  const code = language.use();
  translations.use();
  document.documentElement.dataset.theme = theme.use();
  document.title = `${status?.problems ? `(${status.problems}) ` : ''}${title()} · Pharos`;
  useSearchKey(() => setSearching(true));
  useEffect(() => void loadLanguage(code), [code]);
  // Screen readers announce the new page, and the tab key continues in it.
  useLayoutEffect(() => void (status && heading.current?.focus()), [page]);
  if (error?.status === 401) return html`<${Login} />`;

  const isPast = Boolean(params.revision || params.time);
  const hasData = data && shown.page === page;
  const isConnected = !error || error.status < 500;
  const canChange = isEditing && !isPast && !data?.past && !error && status?.hasLeader;
  return html`<div class="frame">
    <${Sidebar} page=${page} status=${status} onSearch=${() => setSearching(true)} />
    <main aria-busy=${!error && (!hasData || JSON.stringify(shown.params) !== JSON.stringify(params))}>
      <div class="page-head">
        <h1 ref=${heading} tabindex="-1">${title()}</h1>
        ${status && html`<${Toolbar} status=${status} isPast=${isPast} isEditing=${isEditing} setEditing=${setEditing} />`}
      </div>
      ${status && html`<${TimeBar} status=${status} past=${data?.past} params=${params} isConnected=${isConnected} />`}
      <${Staleness} status=${status} error=${error} />
      ${status && !status.isRoot && html`<p class="muted">${t('You see only the keys, services, locks and proxies that your roles may read.')}</p>`}
      ${error?.status < 500 && html`<${RequestError} error=${error} params=${params} />`}
      ${hasData && html`<div class="page ${error ? 'stale' : ''}">
        <${View} data=${data} params=${shown.params} status=${status} canChange=${canChange} canUndo=${isEditing && status?.hasLeader} isConnected=${isConnected} />
      </div>`}
      <${ChangeDialog} />
      ${isSearching && html`<${SearchDialog} pages=${PAGES} onClose=${() => setSearching(false)} />`}
    </main>
    <${Settings} />
  </div>`;
}

await loadLanguage(language.get());
const root = document.getElementById('app');
root.replaceChildren();
render(html`<${App} />`, root);
