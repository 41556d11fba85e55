import { call } from '../api.js';
import { gatewayLease } from '../bytes.js';
import { Card, Countdown, Empty, Incomplete, KeyLink, Notice, Pager, Table, confirmChange } from '../components.js';
import { linkTo } from '../route.js';
import { formatSeconds, t } from '../text.js';
import { html } from '../view.js';

function Keys({ lease }) {
  const hidden = lease.keyCount - lease.keys.length;
  if (!lease.keyCount) return html`<span class="muted">${t('none')}</span>`;
  return html`<ul>
    ${lease.keys.map(key => html`<li><${KeyLink} name=${key} /></li>`)}
    ${hidden > 0 && html`<li class="muted">${t('and {count} more', { count: hidden })}</li>`}
  </ul>`;
}

function askToRevoke(lease) {
  confirmChange({
    title: t('Revoke the lease {id}', lease),
    submit: t('Revoke'),
    isDangerous: true,
    body: html`<p>${t('This deletes the keys of the lease. A client that still uses it loses its locks and registrations.')}</p>
      <${Keys} lease=${lease} />`,
    action: () => call('lease/revoke', { ID: gatewayLease(lease.id) }),
  });
}

function NoLeases({ params, status }) {
  if (params.lease) return html`<${Empty} title=${t('There is no such lease')} hint=${t('It has expired or was revoked, or you may not read its keys.')} />`;
  return html`<${Empty} title=${status.isRoot ? t('There are no leases') : t('There are no leases whose keys you may read')}
    hint=${t('Registrations and locks use leases. To grant one manually:')} command="etcdctl lease grant 300" />`;
}

export function LeasesPage({ data, params, status, canChange }) {
  const title = params.lease
    ? html`<a href=${linkTo('leases')}>${t('All leases')}</a> <span class="muted">/</span> ${params.lease}`
    : html`${t('All leases')} ${data.count !== undefined && html`<span class="muted">${t('{count} total', data)}</span>`}`;
  const find = event => {
    event.preventDefault();
    location.assign(linkTo('leases', { lease: event.target.elements.lease.value.trim() }));
  };
  const form = html`<form onSubmit=${find}>
    <input type="search" name="lease" aria-label=${t('Find a lease by ID')} placeholder=${t('Find a lease by ID')} />
  </form>`;
  return html`<${Incomplete} when=${data.isIncomplete} />
    ${data.past && html`<${Notice}>${t('Past revisions show only leases with keys, without their remaining time.')}<//>`}
    <${Card} title=${title} actions=${form}>
      ${data.leases.length ? html`<${Table} rows=${data.leases} keyOf=${lease => lease.id} columns=${[
        [t('Lease'), ({ id }) => html`<a class="mono" href=${linkTo('leases', { lease: id })}>${id}</a>`, 'narrow'],
        !data.past && [t('Time left'), lease => html`<${Countdown} until=${lease.expires} />`, 'number'],
        ['TTL', ({ ttl }) => (ttl === undefined ? '–' : formatSeconds(ttl)), 'number'],
        [t('Keys'), lease => html`<${Keys} lease=${lease} />`, 'wide'],
        canChange && [t('Actions'), lease => lease.isWritable && html`<button aria-label="${t('Revoke')}: ${lease.id}" onClick=${() => askToRevoke(lease)}>${t('Revoke')}</button>`],
      ]} />` : html`<${NoLeases} params=${params} status=${status} />`}
      <${Pager} next=${data.next} from=${params.from} />
    <//>`;
}
