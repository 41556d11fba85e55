import { Chart } from '../chart.js';
import { Badge, Card, Empty, Table, Time } from '../components.js';
import { linkTo } from '../route.js';
import { formatMicros, formatNumber, formatSize, t } from '../text.js';
import { html } from '../view.js';

const keysLink = () => [t('Show the keys'), linkTo('keys')];
const topLink = sort => () => [t('Show top clients'), linkTo('top', { sort })];
const proxyLink = details => [t('Show the proxy'), linkTo('haproxy', details)];

/** The pages that say more about a problem, by its code. The server has the texts. */
const LINKS = {
  'alarm-nospace': keysLink,
  'quota-nearly-full': topLink('historyBytes'),
  'memory-nearly-full': topLink('keys'),
  'history-shortened': topLink('bytesWritten'),
  'store-filling': topLink('bytesWritten'),
  'calls-rejected': topLink('rejected'),
  'leases-leak': topLink('unusedLeases'),
  'hot-key': topLink('watches'),
  'service-unavailable': details => [t('Show the instances'), linkTo('services', details)],
  'service-vanished': details => [t('Show the events'), linkTo('services', details)],
  'proxy-pinned': proxyLink,
  'proxy-failing': proxyLink,
};

const EVENTS = {
  'leader-elected': event => t('{member} became the leader', event),
  'leader-lost': event => t('{member} stopped being the leader', event),
  'member-unreachable': event => t('{member} became unreachable', event),
  'member-reachable': event => t('{member} became reachable', event),
};

function Problem({ problem }) {
  const { code, title, step, command, details } = problem;
  const link = LINKS[code]?.(details);
  return html`<li class="notice ${problem.isCritical ? 'bad' : 'warning'}">
    <h2>${t(title, details)}</h2>
    <p>${t(step, details)} ${link && html`<a href=${link[1]}>${link[0]}</a>`}</p>
    ${command && html`<code class="command">${command}</code>`}
  </li>`;
}

function Health({ data }) {
  if (data.problems.length) {
    return html`<ul class="problems">${data.problems.map(problem => html`<${Problem} problem=${problem} />`)}</ul>`;
  }
  return data.members && html`<div class="notice good">
    <h2>${data.past ? t('No known problems at this time') : t('The cluster is healthy')}</h2>
  </div>`;
}

function Figure({ label, value, note, link }) {
  return html`<div class="card figure">
    ${link ? html`<a href=${link}>${label}</a>` : html`<span>${label}</span>`}<strong>${value}</strong><small>${note}</small>
  </div>`;
}

function tolerance(failures) {
  if (failures < 0) return t('no quorum');
  return failures === 0 ? t('one more failure stops the cluster') : t('failures tolerated: {failures}', { failures });
}

function Figures({ data }) {
  const reachable = data.members?.filter(member => member.isReachable).length;
  const of = (part, all) => (all === undefined ? '–' : `${formatNumber(part)} / ${formatNumber(all)}`);
  return html`<div class="figures">
    <${Figure} label=${t('Members up')} value=${of(reachable, data.members?.length)}
      note=${data.members && tolerance(data.toleratedFailures)} />
    <${Figure} label=${t('Services')} value=${formatNumber(data.services)} link=${linkTo('services')} />
    <${Figure} label=${t('Available instances')} value=${of(data.available, data.instances)} link=${linkTo('services')} />
    <${Figure} label=${t('Keys')} value=${formatNumber(data.keys)} link=${linkTo('keys')}
      note=${data.oldestTime && html`${t('history since')} <${Time} millis=${data.oldestTime} />`} />
  </div>`;
}

function Role({ member }) {
  if (!member.isReachable) return html`<${Badge} tone="bad">${t('unreachable')}<//>`;
  const names = { leader: t('leader'), follower: t('follower'), learner: t('learner') };
  return html`<${Badge} tone=${member.role === 'leader' ? 'accent' : 'good'}>${names[member.role]}<//>`;
}

function Members({ members, isPast }) {
  const store = ({ storage }) => !storage ? '–' : html`${formatSize(storage.sizeInUse)}
    ${storage.quota > 0 && html` <span class="muted">/ ${formatSize(storage.quota)}</span>`}`;
  return html`<${Card} title=${t('Members')}>
    <${Table} rows=${members} keyOf=${member => member.id} classOf=${member => (member.isReachable ? '' : 'bad')} columns=${[
      [t('Name'), member => html`<strong>${member.name}</strong><small class="mono">${member.id}</small>`],
      [t('Role'), member => html`<${Role} member=${member} />`],
      [t('Client URL'), member => member.clientUrls.map(url => member.isSelf || !/^https?:/.test(url)
        ? html`<div class="mono">${url}</div>`
        : html`<div><a class="mono" href="${url}/ui/">${url}</a></div>`)],
      !isPast && [t('Version'), member => member.version ?? '–'],
      !isPast && [t('Entries behind'), member => formatNumber(member.lag), 'number'],
      !isPast && [t('Store / quota'), store, 'number'],
      !isPast && [t('Disk free'), ({ storage }) => (storage ? formatSize(storage.diskFree) : '–'), 'number'],
    ]} />
  <//>`;
}

function Traffic({ members, now }) {
  const seriesOf = (valueAt, summarize) => members.map(({ name, isReachable, traffic = [] }) => ({
    name,
    points: traffic.map(sample => [sample[0], valueAt(sample)]).filter(([, value]) => value !== undefined),
    summary: (isReachable && traffic.length && summarize(traffic.at(-1))) || '–',
  }));
  const rates = seriesOf(([, rate]) => rate, ([, rate]) => formatNumber(rate));
  const latencies = seriesOf(
    ([, rate, , p99]) => (rate ? p99 : undefined),
    ([, rate, median, p99]) => rate && t('{p99} (median {median})', { p99: formatMicros(p99), median: formatMicros(median) }),
  );
  return html`<div class="columns">
    <${Card} title=${t('Requests per second')}><${Chart} series=${rates} now=${now} format=${formatNumber} minimum=${2} /><//>
    <${Card} title=${t('Latency, 99th percentile')}><${Chart} series=${latencies} now=${now} format=${formatMicros} minimum=${1000} /><//>
  </div>`;
}

function Certificates({ members }) {
  const rows = members.flatMap(({ name, certificates = [] }) => certificates.map(certificate => ({ name, ...certificate })));
  return rows.length > 0 && html`<${Card} title=${t('Certificates')}>
    <${Table} rows=${rows.sort((one, other) => one.expires - other.expires)} columns=${[
      [t('Member'), row => row.name],
      [t('Use'), row => row.use],
      [t('Subject'), row => html`<span class="mono">${row.subject}</span>`],
      [t('Expires'), row => html`<${Time} millis=${row.expires} />`],
    ]} />
  <//>`;
}

export function OverviewPage({ data, status, isConnected }) {
  return html`${isConnected && html`<${Health} data=${data} />`}
    <${Figures} data=${data} />
    ${data.members
      ? html`<${Members} members=${data.members} isPast=${Boolean(data.past)} />
        ${!data.past && html`<${Traffic} members=${data.members} now=${status.time} />`}
        <${Certificates} members=${data.members} />`
      : html`<${Card} title=${t('Members')}>
        <${Empty} title=${t('No data for this point in time')}
          hint=${t('The history of members, users and roles begins when this member last started.')} />
      <//>`}
    ${data.events.length > 0 && html`<${Card} title=${t('Recent cluster events')}>
      <${Table} rows=${data.events} columns=${[
        [t('When'), event => html`<${Time} millis=${event.time} />`, 'narrow'],
        [t('Event'), event => EVENTS[event.code](event)],
      ]} />
    <//>`}`;
}
