import { call, load } from '../api.js';
import { gatewayKey, showKey } from '../bytes.js';
import { Empty, Notice, Pager, ParamInput, Table, confirmChange } from '../components.js';
import { lastingParams, linkTo, linkWith, replaceParams } from '../route.js';
import { formatNumber, t } from '../text.js';
import { html, useEffect, useState } from '../view.js';
import { KeyDetails, askToCreate } from './key.js';

function Breadcrumbs({ prefix }) {
  const parts = prefix.match(/[^/]*\/|[^/]+/g) ?? [];
  return html`<nav class="breadcrumbs" aria-label=${t('Prefixes')}>
    <a href=${linkTo('keys')}>${t('All keys')}</a>
    ${parts.map((part, i) => html`<a class="mono" href=${linkTo('keys', { prefix: parts.slice(0, i + 1).join('') })}>${showKey(part)}</a>`)}
  </nav>`;
}

/** Names are shown from the last slash of the prefix on. */
function Entries({ entries, params }) {
  const start = params.text ? 0 : (params.prefix ?? '').lastIndexOf('/') + 1;
  const nameOf = path => showKey(path.slice(start) || path);
  return html`<ul class="entries">
    ${entries.map(({ prefix: child, count, key, excerpt }) => html`<li key=${child ?? key}>
      ${child
        ? html`<a class="folder" href=${linkTo('keys', { prefix: child })}>
          <span>${nameOf(child)}</span> <small>${formatNumber(count)}<span class="unseen"> ${t('keys')}</span></small>
        </a>`
        : html`<a href=${linkWith({ key, version: '' })} aria-current=${key === params.key ? 'true' : undefined}>
          <span>${nameOf(key)}${excerpt && html`<small>${excerpt}</small>`}</span>
        </a>`}
    </li>`)}
  </ul>`;
}

/** A search is run once, and doesn't follow later changes. */
function SearchResults({ params }) {
  const [state, setState] = useState({});
  const query = { ...lastingParams(), prefix: params.prefix, text: params.text, values: params.values, from: params.from };
  const id = JSON.stringify(query);
  useEffect(() => {
    const stop = new AbortController();
    load('search', query, stop.signal).then(found => setState({ id, found }), error => stop.signal.aborted || setState({ id, error }));
    return () => stop.abort();
  }, [id]);
  const { found, error } = state;
  if (state.id !== id) return html`<${Empty} title=${t('Searching…')} />`;
  if (error) return html`<${Notice} tone="bad">${error.message}<//>`;
  return html`${found.entries.length
      ? html`<${Entries} entries=${found.entries} params=${params} />`
      : html`<${Empty} title=${found.next === undefined ? t('Nothing found') : t('Nothing found so far')} />`}
    <${Pager} next=${found.next} from=${params.from} />`;
}

function Level({ data, params, status }) {
  if (!data.entries.length && data.next === undefined) {
    return html`<${Empty} title=${status.isRoot ? t('There are no keys here') : t('There are no keys here that you may read')}
      hint=${t('To create a key:')} command="etcdctl put ${showKey(params.prefix ?? 'config/')}greeting hello" />`;
  }
  return html`<${Entries} entries=${data.entries} params=${params} /><${Pager} next=${data.next} from=${params.from} />`;
}

/** The server decides what an undo changes, by the same rules as `pharos undo`. It is a single transaction. */
async function askToUndo(prefix, revision, only) {
  const details = { prefix: showKey(prefix) || t('All keys'), revision: `${revision}` };
  const title = only ? t('Undo revision {revision} in {prefix}', details) : t('Reset {prefix} to revision {revision}', details);
  const { steps = [], isTooLarge, error } = await load('undo', { prefix, revision, only }).catch(failure => ({ error: failure.message }));
  const labels = {
    RESTORE: t('is recreated'),
    REVERT: t('is reverted'),
    DELETE: t('is deleted'),
    STAYS_DELETED: t('stays deleted: it was created later'),
    CONFLICT: t('is not restored: it was changed again'),
    LEASED: t('is not restored: it has a lease'),
    MESSAGE: t('is not restored: it would be delivered again'),
  };
  const writes = steps.filter(step => step.value !== undefined);
  const write = ({ action, key, value }) => (action === 'DELETE' ? { request_delete_range: { key: gatewayKey(key) } } : { request_put: { key: gatewayKey(key), value } });
  const command = `pharos undo --prefix '${showKey(prefix).replaceAll("'", "'\\''")}' ${only ? '--revision' : '--to'} ${revision}`;
  const reason = error ?? (isTooLarge ? t('The undo is too large for one transaction. Run this command instead:') : t('There is nothing to undo.'));
  confirmChange({
    title,
    submit: t('Undo'),
    isDangerous: true,
    body: html`${!writes.length && html`<${Empty} title=${reason} command=${isTooLarge && command} />`}
      ${steps.length > 0 && html`<${Table} rows=${steps} keyOf=${step => step.key} columns=${[
        [t('Key'), step => html`<span class="mono">${showKey(step.key)}</span>`],
        [t('Change'), step => labels[step.action]],
      ]} />`}`,
    async action() {
      if (!writes.length) throw new Error(reason);
      const { succeeded } = await call('kv/txn', {
        compare: writes.map(step => ({ key: gatewayKey(step.key), target: 'MOD', mod_revision: step.modRevision })),
        success: writes.map(write),
      });
      if (!succeeded) throw new Error(t('A key was changed concurrently, so nothing was written. Cancel, and retry.'));
    },
  });
}

export function KeysPage({ data, params, status, canChange, canUndo }) {
  return html`<div class="keys ${data.key ? 'with-key' : ''}">
    <section class="card" aria-label=${t('Keys')}>
      <div class="card-head">
        <${Breadcrumbs} prefix=${params.prefix ?? ''} />
        <div class="actions">
          <span class="muted">${t('{count} total', { count: formatNumber(data.count) })}</span>
          ${canChange && html`<button onClick=${() => askToCreate(params.prefix ?? '')}>${t('New key')}</button>`}
          ${canUndo && data.past && html`<button onClick=${() => askToUndo(params.prefix ?? '', data.past.revision, true)}>${t('Undo this revision')}</button>
            <button onClick=${() => askToUndo(params.prefix ?? '', data.past.revision, false)}>${t('Reset to this revision')}</button>`}
        </div>
      </div>
      <div class="key-search">
        <${ParamInput} name="prefix" label=${t('Key begins with')} />
        <${ParamInput} name="text" label=${t('Key contains')} />
        <label>
          <input type="checkbox" checked=${params.values === 'true'}
            onChange=${event => replaceParams({ values: event.target.checked || '', from: '' })} />
          ${t('or value')}
        </label>
      </div>
      ${params.text ? html`<${SearchResults} params=${params} />` : html`<${Level} data=${data} params=${params} status=${status} />`}
    </section>
    ${data.key && html`<div class="page"><${KeyDetails} key=${data.key.key} details=${data.key} canChange=${canChange && data.key.isWritable} /></div>`}
  </div>`;
}
