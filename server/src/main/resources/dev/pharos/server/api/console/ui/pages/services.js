import { call } from '../api.js';
import { gatewayKey, toBase64, utf8 } from '../bytes.js';
import { Badge, Card, Countdown, Empty, Field, Incomplete, Notice, ParamInput, Table, Tags, Time, confirmChange } from '../components.js';
import { linkTo, linkToKey, linkWith } from '../route.js';
import { formatNumber, formatSeconds, t } from '../text.js';
import { html, useState } from '../view.js';

const STATUSES = {
  up: () => [t('up'), 'good'],
  warming: () => [t('warming'), 'warning'],
  degraded: () => [t('degraded'), 'warning'],
  failing: () => [t('failing'), 'bad'],
  draining: () => [t('draining'), 'warning'],
  maintenance: () => [t('maintenance'), ''],
  malformed: () => [t('malformed'), 'bad'],
};

const CAUSES = {
  registered: () => [t('registered'), 'good'],
  drained: () => [t('draining'), ''],
  failed: () => [t('check failed'), 'bad'],
  maintenance: () => [t('maintenance'), ''],
  crashed: () => [t('process ended'), 'bad'],
  recovered: () => [t('recovered'), 'good'],
  left: () => [t('left'), ''],
  expired: () => [t('lease expired'), 'bad'],
  revoked: () => [t('lease revoked'), 'warning'],
  removed: () => [t('removed manually'), 'warning'],
  overridden: () => [t('set by an operator'), 'warning'],
  reset: () => [t('override removed'), ''],
  retired: () => [t('retired'), ''],
};
const MAX_SHOWN_EVENTS = 20;

function Status({ status, count }) {
  const [name, tone] = STATUSES[status]();
  return html`<${Badge} tone=${tone}>${count === undefined ? name : `${formatNumber(count)} ${name}`}<//>`;
}

/** Runs an operation on an instance's override, unless the override has changed since the page showed it. */
async function changeOverride(instance, operation) {
  const compare = { key: gatewayKey(instance.overrideKey), target: 'MOD', mod_revision: instance.override?.modRevision ?? 0 };
  const { succeeded } = await call('kv/txn', { compare: [compare], success: [operation] });
  if (!succeeded) throw new Error(t('Another client just changed this override. Cancel, and review it.'));
}

/** Like `pharos services`, keeps the other fields of an override. A weight expires together with a status. */
function askForOverride(instance, { title, explanation, field, changeOf, keepsStatus }) {
  const before = instance.override ?? {};
  const keepsExpiry = keepsStatus && Boolean(before.status);
  confirmChange({
    title,
    submit: t('Apply'),
    body: html`<p>${explanation}</p>
      ${field}
      <${Field} label=${t('Reason')}><input name="reason" defaultValue=${before.reason} /><//>
      ${!keepsExpiry && html`<${Field} label=${t('Expire the override')} hint=${t('The override survives instance restarts.')}>
        <select name="seconds">
          ${before.hasLease && html`<option value="keep">${t('keep the current expiry')}</option>`}
          <option value="">${t('never')}</option>
          ${[300, 1800, 7200, 86400].map(seconds => html`<option value=${seconds}>
            ${t('after {duration}', { duration: formatSeconds(seconds) })}
          </option>`)}
        </select>
      <//>`}`,
    async action(fields) {
      const override = { status: before.status, weight: before.weight, ...changeOf(fields), reason: fields.reason };
      const isKept = keepsExpiry || fields.seconds === 'keep';
      const lease = fields.seconds && !isKept ? (await call('lease/grant', { TTL: fields.seconds })).ID : 0;
      const value = toBase64(utf8(JSON.stringify(override)));
      await changeOverride(instance, { request_put: { key: gatewayKey(instance.overrideKey), value, lease, ignore_lease: isKept } });
    },
  });
}

function ResetButton({ instance }) {
  const reset = () => confirmChange({
    title: t('Reset {id}', instance),
    submit: t('Reset'),
    body: html`<p>${t('The instance returns to the status and weight that it reports.')}</p>`,
    action: () => changeOverride(instance, { request_delete_range: { key: gatewayKey(instance.overrideKey) } }),
  });
  return html`<button aria-label="${t('Reset')}: ${instance.id}" onClick=${reset}>${t('Reset')}</button>`;
}

function Actions({ instance, isLast }) {
  const warning = isLast && html`<${Notice} tone="bad">${t('No other instance on this page accepts calls.')}<//>`;
  const drain = () => askForOverride(instance, {
    title: t('Drain {id}', instance),
    explanation: t('The instance finishes its calls and receives no new ones.'),
    field: warning,
    changeOf: () => ({ status: 'draining' }),
  });
  const maintain = () => askForOverride(instance, {
    title: t('Put {id} into maintenance', instance),
    explanation: t('The instance receives no calls.'),
    field: warning,
    changeOf: () => ({ status: 'maintenance' }),
  });
  const weigh = () => askForOverride(instance, {
    title: t('Change the weight of {id}', instance),
    explanation: t('Calls are distributed in proportion to weight. The default is 100, and 0 stops all calls.'),
    field: html`<${Field} label=${t('Weight')}>
      <input name="weight" type="number" min="0" max="1000000" required defaultValue=${instance.weight} />
    <//>`,
    changeOf: fields => ({ weight: Number(fields.weight) }),
    keepsStatus: true,
  });
  const button = (name, onClick) => html`<button aria-label="${name}: ${instance.id}" onClick=${onClick}>${name}</button>`;
  return instance.isWritable && html`<div class="actions">
    ${instance.status !== 'draining' && button(t('Drain'), drain)}
    ${instance.status !== 'maintenance' && button(t('Maintenance'), maintain)}
    ${button(t('Weight'), weigh)}
    ${instance.override && html`<${ResetButton} instance=${instance} />`}
  </div>`;
}

function Override({ override }) {
  return override && html`<small>
    ${t('set by an operator')}${override.reason && `: ${override.reason}`}
    ${override.expires && html`<br />${t('expires in')} <${Countdown} until=${override.expires} />`}
  </small>`;
}

const pairs = object => Object.entries(object ?? {}).map(([name, value]) => `${name}=${value}`);

/** Labels that add themselves to the filter. */
function Labels({ terms, filter }) {
  return html`<span class="tags">${terms.map(([term, text]) => /\s/.test(term)
    ? html`<span>${text}</span>`
    : html`<a href=${linkWith({ filter: [...new Set([...filter.split(/\s+/), term])].join(' ').trim() })}>${text}</a>`)}</span>`;
}

function Instances({ data, params, canChange }) {
  const filter = params.filter ?? '';
  const label = name => instance => instance[name]
    ? html`<${Labels} filter=${filter} terms=${[[`${name}=${instance[name]}`, instance[name]]]} />` : '–';
  const labels = ({ tags = [], metadata }) => html`<${Labels} filter=${filter}
    terms=${[...tags.map(tag => [`tag=${tag}`, tag]), ...pairs(metadata).map(pair => [pair, pair])]} />`;
  const available = data.services[0].available;
  return html`<${Table} rows=${data.instances} keyOf=${instance => instance.id} columns=${[
    [t('Instance'), instance => html`<a href=${linkToKey(instance.key)}><strong>${instance.id}</strong></a>
      <small class="mono">${instance.host} ${pairs(instance.ports).join(' ')}</small>`],
    [t('Status'), instance => html`<${Status} status=${instance.status} /><${Override} override=${instance.override} />`],
    [t('Weight'), instance => formatNumber(instance.weight), 'number'],
    [t('Zone'), label('zone')],
    [t('Version'), label('version')],
    [t('Tags and metadata'), labels],
    [t('Registered'), instance => html`<${Time} millis=${instance.since} />`],
    canChange && [t('Actions'), instance => html`<${Actions} instance=${instance} isLast=${instance.takesCalls && available === 1} />`],
  ]} />`;
}

function Services({ services, filter }) {
  return html`<${Table} rows=${services} keyOf=${service => service.name} classOf=${service => (service.available ? '' : 'bad')} columns=${[
    [t('Service'), ({ name }) => html`<a href=${linkTo('services', { service: name, filter })}><strong>${name}</strong></a>`],
    [t('Available'), ({ available, instances }) => html`<span class="dot ${available === instances ? 'good' : available ? 'warning' : 'bad'}"></span>
      ${formatNumber(available)} / ${formatNumber(instances)}`],
    [t('Status'), ({ statuses }) => html`<div class="actions">
      ${Object.keys(STATUSES).filter(status => statuses[status]).map(status => html`<${Status} status=${status} count=${statuses[status]} />`)}
    </div>`],
    [t('Zones'), service => html`<${Tags} values=${service.zones} />`],
    [t('Versions'), service => html`<${Tags} values=${service.versions} />`],
  ]} />`;
}

function NoInstances({ params, status }) {
  if (params.filter) {
    return html`<${Empty} title=${t('No instance matches the filter')}
      hint=${t('Use words, or terms such as zone=a, tag=canary, status=up or a metadata key with its value.')} />`;
  }
  return html`<${Empty} title=${status.isRoot ? t('No instance is registered') : t('There are no instances that you may read')}
    hint=${t('Call DiscoveryClient.register in Java, or register any process:')}
    command="pharos services register ${params.service ?? 'orders'} --port http=8080" />`;
}

function Events({ events, status }) {
  const [showsAll, setShowsAll] = useState(false);
  const cause = event => {
    const [name, tone] = CAUSES[event.cause]?.() ?? [event.cause, ''];
    return html`<${Badge} tone=${tone}>${name}<//> ${event.user && html`<span class="muted">${t('by {user}', event)}</span>`}
      ${event.detail && html`<small>${event.detail}</small>`}`;
  };
  const before = ({ service, revision }) => revision > status.oldestRevision
    && html`<a href=${linkTo('services', { service, revision: revision - 1, time: '' })}>${t('Show the previous state')}</a>`;
  return events.length > 0 && html`<${Card} title=${t('Events')}>
    <${Table} rows=${showsAll ? events : events.slice(0, MAX_SHOWN_EVENTS)} columns=${[
      [t('When'), event => html`<${Time} millis=${event.time} />`, 'narrow'],
      [t('Instance'), event => html`<strong>${event.service}</strong> ${event.id}`],
      [t('Event'), cause],
      [t('History'), before],
    ]} />
    ${!showsAll && events.length > MAX_SHOWN_EVENTS
      && html`<p class="card-foot"><button onClick=${() => setShowsAll(true)}>${t('Show older events')}</button></p>`}
  <//>`;
}

function Callers({ data }) {
  const state = ({ delaysDrain, preserving }) => {
    if (delaysDrain) return html`<${Badge} tone="bad">${t('delays a drain')}<//>`;
    return preserving ? html`<${Badge} tone="warning">${t('preserves lost instances')}<//>` : html`<${Badge} tone="good">${t('up to date')}<//>`;
  };
  const processes = caller => html`<div class="actions">
    ${caller.processes.map(({ name, delaysDrain }) => html`<${Badge} tone=${delaysDrain ? 'bad' : ''}>${name}<//>`)}
  </div>`;
  return html`<${Card} title=${t('Callers')}>
    ${data.callers.length > 0 ? html`<${Table} rows=${data.callers} keyOf=${caller => caller.application} columns=${[
      [t('Application'), caller => html`<strong>${caller.application || '–'}</strong>`],
      [t('Consumers'), caller => formatNumber(caller.consumers), 'number'],
      [t('Status'), state],
      [t('Processes'), processes],
    ]} />` : html`<${Empty} title=${t('No known consumer follows this service')} />`}
    ${!data.hasAllCallers && html`<p class="card-foot">${t('Callers may be missing. Only the application of the service and operators can see all.')}</p>`}
  <//>`;
}

/** The members record the write of the key, so the key itself need not stay. */
function RetireButton({ service, retirementKey }) {
  const key = gatewayKey(retirementKey);
  const retire = () => confirmChange({
    title: t('Retire {service}', { service }),
    submit: t('Retire'),
    body: html`<p>${t('This ends the alert for this service. It is monitored again if an instance registers.')}</p>`,
    action: () => call('kv/put', { key }).then(() => call('kv/deleterange', { key })),
  });
  return html`<p class="card-foot">${t('This service has lost its last instance.')} <button onClick=${retire}>${t('Retire')}</button></p>`;
}

export function ServicesPage({ data, params, status, canChange }) {
  const title = params.service
    ? html`<a href=${linkTo('services', { filter: params.filter })}>${t('All services')}</a> <span class="muted">/</span> ${params.service}`
    : t('All services');
  const filter = html`<${ParamInput} name="filter" label=${t('Filter')} placeholder=${t('Filter: orders zone=a tag=canary')} />`;
  let list = html`<${NoInstances} params=${params} status=${status} />`;
  if (data.services.length) {
    list = params.service
      ? html`<${Instances} data=${data} params=${params} canChange=${canChange} />`
      : html`<${Services} services=${data.services} filter=${params.filter} />`;
  }
  return html`<${Incomplete} when=${data.isIncomplete} />
    <${Card} title=${title} actions=${filter}>
      ${list}
      ${canChange && data.isExpected && data.retirementKey && !data.services.length && !params.filter
        && html`<${RetireButton} service=${params.service} retirementKey=${data.retirementKey} />`}
      ${pairs(data.settings).length > 0 && html`<p class="card-foot">${t('Settings')} <${Tags} values=${pairs(data.settings)} /></p>`}
    <//>
    ${data.overridesWithoutInstance?.length > 0 && html`<${Card} title=${t('Overrides of absent instances')}>
      <${Table} rows=${data.overridesWithoutInstance} columns=${[
        [t('Instance'), instance => instance.id],
        [t('Status'), ({ override }) => html`${override?.status && html`<${Status} status=${override.status} />`}<${Override} override=${override} />`],
        [t('Weight'), ({ override }) => formatNumber(override?.weight), 'number'],
        canChange && [t('Actions'), instance => instance.isWritable && instance.override && html`<${ResetButton} instance=${instance} />`],
      ]} />
    <//>`}
    ${data.callers && html`<${Callers} data=${data} />`}
    <${Events} events=${data.events} status=${status} />`;
}
