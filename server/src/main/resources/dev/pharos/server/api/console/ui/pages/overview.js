import { Chart } from '../chart.js';
import { Badge, Card, Empty, Table, Time } from '../components.js';
import { linkTo } from '../route.js';
import { formatMicros, formatNumber, formatSize, t } from '../text.js';
import { html } from '../view.js';

const freeSpace = status => `etcdctl compact ${status.revision} --physical`;

/** For each code of the server: what is wrong, the next step, and a command or a link for it. */
const PROBLEMS = {
  'no-leader': () => ({
    title: t('The cluster has no leader'),
    step: t('Writes fail until more than half of the voters run and reach each other. Start those that are down. If they are lost for good, see “Lost quorum” in docs/operate/operations.md.'),
  }),
  'member-unreachable': details => ({
    title: t('Member {member} is unreachable', details),
    step: t('Check that it runs, and that its peer URL {urls} can be reached. If it is lost for good, see “Replace a dead member” in docs/operate/operations.md.', details),
  }),
  'member-not-started': details => ({
    title: t('Member {member} was added, but has never started', details),
    step: t('Start it at {urls}, or remove it:', details),
    command: `etcdctl member remove ${details.id}`,
  }),
  'member-lags': details => ({
    title: t('Member {member} is {entries} entries behind', details),
    step: t('This is normal after a start. If it stays so, check its disk and its network.'),
  }),
  'alarm-nospace': (_, status) => ({
    title: t('The store is full, and writes are rejected'),
    step: t('Delete the keys that you don’t need. Then drop the history, which also ends the time slider’s past:'),
    command: `${freeSpace(status)} && etcdctl alarm disarm`,
    link: [t('Show the keys'), linkTo('keys')],
  }),
  'alarm-corrupt': () => ({
    title: t('The members have different data, and requests are rejected'),
    step: t('Find the member whose hash differs, replace it, and then disarm the alarm:'),
    command: 'etcdctl endpoint hashkv --cluster',
  }),
  'quota-nearly-full': (details, status) => ({
    title: t('The store of {member} has reached {percent}% of its quota', details),
    step: t('Delete the keys that you don’t need. Then drop the history, which also ends the time slider’s past:'),
    command: freeSpace(status),
    link: [t('Show the keys'), linkTo('keys')],
  }),
  'disk-nearly-full': details => ({
    title: t('The disk of {member} has only {megabytes} MiB left', details),
    step: t('Free some space. A member stops when its disk is full.'),
  }),
  'certificate-expires': details => ({
    title: t('A certificate of {member} expires in {days} days ({use})', details),
    step: t('Replace its file. The member loads it without a restart.'),
  }),
  'certificate-expired': details => ({
    title: t('A certificate of {member} has expired ({use})', details),
    step: t('Replace its file. The member loads it without a restart.'),
  }),
  'peer-port-open': details => ({
    title: t('The peer port of {member} needs no certificate', details),
    step: t('Whatever reaches it can bypass all users. Use https peer URLs and --peer-trusted-ca-file.'),
  }),
  'service-unavailable': details => ({
    title: t('No instance of {service} takes calls', details),
    step: t('All its instances fail their health checks, or are out of service.'),
    link: [t('Show the instances'), linkTo('services', details)],
  }),
  'service-vanished': details => ({
    title: t('{service} has lost its last instance', details),
    step: t('Nobody can call it. If that is intended, this notice ends after 15 minutes.'),
    link: [t('Show the departures'), linkTo('services', details)],
  }),
  'proxy-stopped': details => ({
    title: t('Proxy {proxy} has stopped reporting', details),
    step: t('Start its haproxy-template again. Its HAProxy may still run, with an old configuration.'),
  }),
  'proxy-pinned': details => ({
    title: t('Proxy {proxy} is rolled back', details),
    step: t('It ignores the registry until you resume it.'),
    link: [t('Show the proxy'), linkTo('haproxy', details)],
  }),
  'proxy-failing': details => ({
    title: t('Proxy {proxy} can’t apply the newest changes', details),
    step: t('It continues with its last working configuration.'),
    link: [t('Show the proxy'), linkTo('haproxy', details)],
  }),
};

const EVENTS = {
  'leader-elected': event => t('{member} became the leader', event),
  'leader-lost': event => t('{member} stopped being the leader', event),
  'member-unreachable': event => t('{member} became unreachable', event),
  'member-reachable': event => t('{member} became reachable', event),
};

function Problem({ problem, status }) {
  const { title, step, command, link } = PROBLEMS[problem.code](problem.details, status);
  return html`<li class="notice ${problem.isCritical ? 'bad' : 'warning'}">
    <h2>${title}</h2>
    <p>${step} ${link && html`<a href=${link[1]}>${link[0]}</a>`}</p>
    ${command && html`<code class="command">${command}</code>`}
  </li>`;
}

function Verdict({ data, status }) {
  if (data.problems.length) {
    return html`<ul class="problems">${data.problems.map(problem => html`<${Problem} problem=${problem} status=${status} />`)}</ul>`;
  }
  return data.members && html`<div class="notice good">
    <h2>${data.past ? t('No problem is known at this moment') : t('The cluster is healthy')}</h2>
  </div>`;
}

function Figure({ label, value, note, link }) {
  return html`<div class="card figure">
    ${link ? html`<a href=${link}>${label}</a>` : html`<span>${label}</span>`}<strong>${value}</strong><small>${note}</small>
  </div>`;
}

function tolerance(failures) {
  if (failures < 0) return t('no quorum');
  return failures === 0 ? t('one more failure stops the cluster') : t('{failures} may fail', { failures });
}

function Figures({ data }) {
  const reachable = data.members?.filter(member => member.isReachable).length;
  const of = (part, all) => (all === undefined ? '–' : `${formatNumber(part)} / ${formatNumber(all)}`);
  return html`<div class="figures">
    <${Figure} label=${t('Members up')} value=${of(reachable, data.members?.length)}
      note=${data.members && tolerance(data.toleratedFailures)} />
    <${Figure} label=${t('Services')} value=${formatNumber(data.services)} link=${linkTo('services')} />
    <${Figure} label=${t('Instances taking calls')} value=${of(data.available, data.instances)} link=${linkTo('services')} />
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
  return html`${isConnected && html`<${Verdict} data=${data} status=${status} />`}
    <${Figures} data=${data} />
    ${data.members
      ? html`<${Members} members=${data.members} isPast=${Boolean(data.past)} />
        ${!data.past && html`<${Traffic} members=${data.members} now=${status.time} />`}
        <${Certificates} members=${data.members} />`
      : html`<${Card} title=${t('Members')}>
        <${Empty} title=${t('This member doesn’t remember that moment')}
          hint=${t('Members, users and roles are only remembered since its last start.')} />
      <//>`}
    ${data.events.length > 0 && html`<${Card} title=${t('Recent changes of the cluster')}>
      <${Table} rows=${data.events} columns=${[
        [t('When'), event => html`<${Time} millis=${event.time} />`, 'narrow'],
        [t('Event'), event => EVENTS[event.code](event)],
      ]} />
    <//>`}`;
}
