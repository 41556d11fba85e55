import { call } from '../api.js';
import { gatewayLease } from '../bytes.js';
import { Badge, Card, Countdown, Empty, Incomplete, ParamInput, Table, Time, confirmChange } from '../components.js';
import { linkTo } from '../route.js';
import { formatNumber, t } from '../text.js';
import { html } from '../view.js';

const KINDS = {
  lock: () => t('lock'),
  election: () => t('election'),
  'read-write-lock': () => t('read-write lock'),
  semaphore: lock => t('semaphore of {permits}', { permits: lock.permits ?? '?' }),
  barrier: () => t('barrier'),
};

/** Ends the holder's session instead of deleting its key, so that a running process notices the loss. */
function askToRelease(lock, holder) {
  confirmChange({
    title: t('Release {name}', lock),
    submit: t('End the session'),
    isDangerous: true,
    body: html`<div class="notice bad">
        ${t('Do this only if the process is dead or hung. A running process may keep working while the next holder starts.')}
      </div>
      <p>${t('This ends session {lease}, including its other locks and its registrations.', holder)}</p>
      <p>${t('The session of a dead process expires automatically. If “Time left” keeps resetting, the process is still running.')}</p>
      ${holder.value && html`<code class="command">${holder.value}</code>`}
      <label><input type="checkbox" required /> ${t('I have checked that the process is dead or hung.')}</label>`,
    action: () => call('lease/revoke', { ID: gatewayLease(holder.lease) }),
  });
}

function Position({ lock, contender, index }) {
  if (!contender.isHolder) {
    const place = index + 1 - lock.contenders.filter(other => other.isHolder).length;
    return html`<${Badge}>${t('waiter {place}', { place })}<//>`;
  }
  return html`<${Badge} tone="accent">${lock.kind === 'election' ? t('leader') : t('holder')}<//>`;
}

function Lock({ lock, isPast, canChange }) {
  const title = html`<a href=${linkTo('keys', { prefix: lock.prefix })}>${lock.name}</a> <${Badge}>${KINDS[lock.kind](lock)}<//>`;
  const hidden = lock.count - lock.contenders.length;
  const mode = contender => lock.kind === 'read-write-lock' && html`<small>${contender.isWriter ? t('write') : t('read')}</small>`;
  return html`<${Card} title=${title}>
    <div class="aligned">
      <${Table} rows=${lock.contenders} keyOf=${contender => contender.key} columns=${[
        [t('Position'), (contender, i) => html`<${Position} lock=${lock} contender=${contender} index=${i} />${mode(contender)}`],
        [lock.kind === 'election' ? t('Value') : t('Process'), ({ value }) => value.replace(/ since \S+Z$/, '') || '–', 'wide'],
        [t('Fencing token'), contender => contender.fencingToken, 'number'],
        [t('Requested'), contender => html`<${Time} millis=${contender.since} />`],
        [t('Session'), ({ lease }) => html`<a class="mono" href=${linkTo('leases', { lease })}>${lease}</a>`, 'id'],
        !isPast && [t('Time left'), contender => html`<${Countdown} until=${contender.expires} />`, 'number'],
        canChange && [t('Actions'), contender => contender.isHolder && contender.isWritable
          && html`<button aria-label="${t('Release')}: ${lock.name}" onClick=${() => askToRelease(lock, contender)}>${t('Release')}</button>`],
      ]} />
    </div>
    ${hidden > 0 && html`<p class="card-foot">${t('and {count} more', { count: hidden })}</p>`}
  <//>`;
}

const name = () => [t('Name'), row => html`<a href=${linkTo('keys', { prefix: row.prefix })}><strong>${row.name}</strong></a>`];
const count = (heading, countOf) => [heading, row => formatNumber(countOf(row)), 'number'];

export function CoordinationPage({ data, params, canChange }) {
  return html`<div class="actions"><${ParamInput} name="filter" label=${t('Filter by name')} /></div>
    <${Incomplete} when=${data.isIncomplete} />
    ${data.locks.map(lock => html`<${Lock} key=${lock.name} lock=${lock} isPast=${Boolean(data.past)} canChange=${canChange} />`)}
    ${!data.locks.length && html`<section class="card">
      <${Empty} title=${params.filter ? t('No lock or election matches the filter') : t('There are no active locks or elections')}
        hint=${t('Use DistributedLock or Election in Java, or try this:')} command="etcdctl lock locks/report" />
    </section>`}
    ${data.queues.length > 0 && html`<${Card} title=${t('Queues')}>
      <${Table} rows=${data.queues} columns=${[
        name(),
        count(t('Waiting'), ({ items, claimed }) => (Number.isNaN(items - claimed) ? undefined : items - claimed)),
        count(t('Claimed'), queue => queue.claimed),
        count(t('Delayed'), queue => queue.delayed),
        count(t('Dead letters'), queue => queue.dead),
        count(t('Idle workers'), queue => queue.idleWorkers),
      ]} />
    <//>`}
    ${data.topics.length > 0 && html`<${Card} title=${t('Topics')}>
      <${Table} rows=${data.topics} columns=${[
        name(),
        count(t('Messages'), topic => topic.messages),
        count(t('Groups'), topic => topic.groups),
        count(t('Subscribers in groups'), topic => topic.subscribers),
      ]} />
    <//>`}`;
}
