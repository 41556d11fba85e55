import { Card, Empty, Notice, Table } from '../components.js';
import { linkTo, linkWith } from '../route.js';
import { formatNumber, formatSize, t } from '../text.js';
import { html } from '../view.js';

const SHOWN_ROWS = 20;

/** The measures by their names in the data: the heading, and the format. */
const measures = () => ({
  calls: [t('Calls'), formatNumber],
  writes: [t('Writes'), formatNumber],
  bytesWritten: [t('Written'), formatSize],
  bytesRead: [t('Read'), formatSize],
  rejected: [t('Rejected'), formatNumber],
  watches: [t('Watches'), formatNumber],
  leases: [t('Leases'), formatNumber],
  unusedLeases: [t('Unused leases'), formatNumber],
  keys: [t('Keys'), formatNumber],
  liveBytes: [t('Live'), formatSize],
  historyBytes: [t('History'), formatSize],
});

function Ranking({ title, rows, showName }) {
  const columns = Object.entries(measures())
    .filter(([name]) => rows.some(row => row[name]))
    .map(([name, [heading, format]]) => [heading, row => (row[name] ? format(row[name]) : '–'), 'number']);
  return rows.length > 0 && html`<${Card} title=${title}>
    <${Table} rows=${rows.slice(0, SHOWN_ROWS)} keyOf=${row => row.name} columns=${[[t('Name'), showName, 'wide'], ...columns]} />
  <//>`;
}

function Quotas({ quotas }) {
  const column = (name, heading, format) => [heading, ({ used, limits }) =>
    limits[name] === undefined ? '–' : [used[name], limits[name]].filter(each => each !== undefined).map(format).join(' / '), 'number'];
  return html`<${Card} title=${t('Quotas')}>
    ${quotas.length ? html`<${Table} rows=${quotas} keyOf=${quota => `${quota.kind}/${quota.name}`} columns=${[
      [t('Name'), quota => html`${quota.kind} <span class="mono">${quota.name}</span><small>${quota.warning}</small>`, 'wide'],
      column('bytes', t('Live'), formatSize),
      column('keys', t('Keys'), formatNumber),
      column('key-memory', t('Key memory'), formatSize),
      column('leases', t('Leases'), formatNumber),
      column('watches', t('Watches'), formatNumber),
      column('writes-per-second', t('Writes/s'), formatNumber),
      column('bytes-per-second', t('Bytes/s'), formatSize),
    ]} />` : html`<${Empty} title=${t('No quotas are set')} command="pharos quota set prefix jobs/ --writes-per-second 50" />`}
  <//>`;
}

function Choice({ label, name, current, options }) {
  return html`<nav class="tabs" aria-label=${label}>
    ${Object.entries(options).map(([value, text]) =>
      html`<a href=${linkWith({ [name]: value })} aria-current=${value === current ? 'true' : undefined}>${text}</a>`)}
  </nav>`;
}

export function TopPage({ data, params }) {
  if (data.needsRoot) return html`<${Notice}>${t('This page requires the root role because it shows all users and keys.')}<//>`;
  const plain = row => html`<span class="mono">${row.name}</span>`;
  const prefix = ({ name }) => (name ? html`<a class="mono" href=${linkTo('keys', { prefix: name })}>${name}</a>` : t('(no prefix)'));
  const sorts = Object.fromEntries(Object.entries(measures()).map(([name, [heading]]) => [name, heading]));
  return html`${data.past && html`<${Notice}>${t('This page always shows current data.')}<//>`}
    ${data.isCounting && html`<${Notice}>${t('The keys are still being counted.')}<//>`}
    ${data.missingMembers.length > 0 && html`<${Notice} tone="warning">
      ${t('Calls and watches are missing for members that are down or run etcd: {members}', { members: data.missingMembers.join(', ') })}
    <//>`}
    <${Choice} label=${t('Time')} name="window" current=${data.window} options=${{ minute: t('Last minute'), hour: t('Last hour') }} />
    <${Choice} label=${t('Sort by')} name="sort" current=${params.sort ?? ''} options=${{ '': t('Overall'), ...sorts }} />
    <${Ranking} title=${t('Users')} rows=${data.users} showName=${plain} />
    <${Ranking} title=${t('Prefixes')} rows=${data.prefixes} showName=${prefix} />
    <${Ranking} title=${t('Addresses')} rows=${data.addresses} showName=${plain} />
    <${Quotas} quotas=${data.quotas} />`;
}
