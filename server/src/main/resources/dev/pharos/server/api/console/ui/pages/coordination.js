import { call } from '../api.js';
import { gatewayKey, gatewayLease } from '../bytes.js';
import { Badge, Card, Countdown, Empty, Incomplete, KeyLink, ParamInput, Table, Time, confirmChange } from '../components.js';
import { linkTo, linkToKey, linkWith } from '../route.js';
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
      <p>${t('This ends session {lease}, including its other locks. Its process stays in the registry.', holder)}</p>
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
  const hidden = lock.holders + lock.waiters - lock.contenders.length;
  const mode = contender => lock.kind === 'read-write-lock' && html`<small>${contender.isWriter ? t('write') : t('read')}</small>`;
  return html`<${Card} title=${title}>
    <div class="aligned">
      <${Table} rows=${lock.contenders} keyOf=${contender => contender.key} columns=${[
        [t('Position'), (contender, i) => html`<${Position} lock=${lock} contender=${contender} index=${i} />${mode(contender)}`],
        [lock.kind === 'election' ? t('Value') : t('Process'), ({ value, user }) => html`${value.replace(/ since \S+Z$/, '') || '–'}
          ${user && html`<small>${user}</small>`}`, 'wide'],
        [t('Fencing token'), contender => contender.fencingToken, 'number'],
        [t('Since'), ({ isHolder, acquired, acquiredBefore, requested }) => html`${acquiredBefore && `${t('at least')} `}
          <${Time} millis=${isHolder ? acquired ?? acquiredBefore : requested} />`],
        [t('Session'), ({ lease }) => html`<a class="mono" href=${linkTo('leases', { lease })}>${lease}</a>`, 'id'],
        !isPast && [t('Time left'), contender => html`<${Countdown} until=${contender.expires} />`, 'number'],
        canChange && [t('Actions'), contender => contender.isHolder && contender.isWritable
          && html`<button aria-label="${t('Release')}: ${lock.name}" onClick=${() => askToRelease(lock, contender)}>${t('Release')}</button>`],
      ]} />
    </div>
    ${lock.blockedBy && html`<p class="card-foot">${t('All contenders wait for an older key:')} <${KeyLink} name=${lock.blockedBy} /></p>`}
    ${hidden > 0 && html`<p class="card-foot">${t('and {count} more', { count: hidden })}</p>`}
  <//>`;
}

const name = () => [t('Name'), row => html`<a href=${linkTo('keys', { prefix: row.prefix })}><strong>${row.name}</strong></a>`];
const count = (heading, countOf) => [heading, row => formatNumber(countOf(row)), 'number'];

/** Moves a dead letter back into its queue or deletes it, as `DeadLetterQueue` does, unless it has changed. */
async function removeDeadLetter({ keys, revision }, isRetry) {
  const [dead, reason, item, additions] = [keys.dead, keys.reason, keys.item, keys.additions].map(gatewayKey);
  const { kvs = [] } = await call('kv/range', { key: dead });
  const puts = isRetry ? [{ key: item, value: kvs[0]?.value }, { key: additions }] : [];
  const { succeeded } = await call('kv/txn', {
    compare: [{ key: dead, target: 'MOD', mod_revision: revision }],
    success: [...[dead, reason].map(key => ({ request_delete_range: { key } })), ...puts.map(put => ({ request_put: put }))],
  });
  if (!succeeded) throw new Error(t('Another client has already handled this dead letter.'));
}

function DeadLetterActions({ letter }) {
  const button = (name, explanation, isRetry) => {
    const ask = () => confirmChange({
      title: name,
      submit: name,
      isDangerous: !isRetry,
      body: html`<p>${explanation}</p><code class="command">${letter.value}</code>`,
      action: () => removeDeadLetter(letter, isRetry),
    });
    return html`<button aria-label="${name}: ${letter.id}" onClick=${ask}>${name}</button>`;
  };
  return letter.isWritable && html`<div class="actions">
    ${button(t('Retry'), t('The item returns to the queue, with all its attempts.'), true)}
    ${button(t('Discard'), t('The item is deleted.'), false)}
  </div>`;
}

function DeadLetters({ queue, canChange }) {
  const hidden = queue.dead - queue.deadLetters.length;
  return html`<${Card} title=${t('Dead letters of {name}', queue)}>
    <${Table} rows=${queue.deadLetters} keyOf=${letter => letter.id} columns=${[
      [t('When'), letter => html`<${Time} millis=${letter.time} />`, 'narrow'],
      [t('Item'), letter => html`<a class="mono" href=${linkToKey(letter.keys.dead)}>${letter.value || letter.id}</a>`],
      [t('Error'), letter => letter.error],
      canChange && [t('Actions'), letter => html`<${DeadLetterActions} letter=${letter} />`],
    ]} />
    ${hidden > 0 && html`<p class="card-foot">${t('and {count} more', { count: hidden })}</p>`}
  <//>`;
}

function Topics({ topics }) {
  const rows = topics.flatMap(topic => (topic.groups.length ? topic.groups : [{}]).map(group => ({ ...topic, group })));
  return html`<${Card} title=${t('Topics')}>
    <${Table} rows=${rows} columns=${[
      name(),
      count(t('Messages'), topic => topic.messages),
      [t('Group'), ({ group }) => group.name ?? '–'],
      count(t('Subscribers'), ({ group }) => group.subscribers),
      count(t('Lag'), ({ group }) => group.lag),
      [t('Oldest unread'), ({ group }) => (group.lag ? html`<${Time} millis=${group.oldestUnread} />` : '–')],
    ]} />
  <//>`;
}

export function CoordinationPage({ data, params, canChange }) {
  return html`<div class="actions">${params.name
    ? html`<a href=${linkWith({ name: '' })}>${t('Show all locks and queues')}</a>`
    : html`<${ParamInput} name="filter" label=${t('Filter by name')} />`}</div>
    <${Incomplete} when=${data.isIncomplete} />
    ${data.locks.map(lock => html`<${Lock} key=${lock.name} lock=${lock} isPast=${Boolean(data.past)} canChange=${canChange} />`)}
    ${!data.locks.length && !params.name && html`<section class="card">
      <${Empty} title=${params.filter ? t('No lock or election matches the filter') : t('There are no active locks or elections')}
        hint=${t('Use DistributedLock or Election in Java, or try this:')} command="etcdctl lock locks/report" />
    </section>`}
    ${data.queues.length > 0 && html`<${Card} title=${t('Queues')}>
      <${Table} rows=${data.queues} columns=${[
        name(),
        count(t('Waiting'), queue => queue.waiting),
        count(t('Claimed'), queue => queue.claimed),
        count(t('Delayed'), queue => queue.delayed),
        [t('Dead letters'), queue => (queue.dead
          ? html`<a href=${linkWith({ name: queue.name })} aria-label=${t('Dead letters of {name}', queue)}>${formatNumber(queue.dead)}</a>`
          : formatNumber(queue.dead)), 'number'],
        count(t('Idle workers'), queue => queue.idleWorkers),
      ]} />
    <//>`}
    ${data.queues.filter(queue => queue.deadLetters?.length)
      .map(queue => html`<${DeadLetters} key=${queue.name} queue=${queue} canChange=${canChange} />`)}
    ${data.topics.length > 0 && html`<${Topics} topics=${data.topics} />`}`;
}
