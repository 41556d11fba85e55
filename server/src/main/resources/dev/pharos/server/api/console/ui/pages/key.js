// One key: its value, its history, and the changes to it. Each change is a compare-and-swap.
import { call } from '../api.js';
import { asText, formatJson, fromBase64, fromHex, gatewayKey, gatewayLease, hexDump, showKey, toBase64, toHex, utf8 } from '../bytes.js';
import { Badge, Card, Empty, Field, Table, Time, confirmChange } from '../components.js';
import { Diff } from '../diff.js';
import { linkTo, linkToKey, linkWith } from '../route.js';
import { formatNumber, formatSize, t } from '../text.js';
import { html, useMemo, useState } from '../view.js';

const MAX_SHOWN_CHARS = 200_000;

export const CHANGES = {
  created: () => html`<${Badge} tone="good">${t('created')}<//>`,
  changed: () => html`<${Badge}>${t('changed')}<//>`,
  deleted: () => html`<${Badge} tone="bad">${t('deleted')}<//>`,
};

/** Returns a value in the formats that fit it, the best one first. */
function formatsOf(base64) {
  const bytes = fromBase64(base64);
  const text = asText(bytes);
  const json = text && formatJson(text);
  return {
    ...(json && { json: () => json }),
    ...(text !== undefined && { text: () => text }),
    hex: () => hexDump(bytes),
  };
}

function ValueDiff({ before, after }) {
  const texts = useMemo(() => {
    const both = [before, after].map(value => (value ? formatsOf(value) : { json: () => '', text: () => '', hex: () => '' }));
    const fitting = ['json', 'text', 'hex'].filter(name => both.every(formats => formats[name]));
    // Values that differ only in white space look the same as JSON.
    const format = fitting.find(name => both[0][name]().trimEnd() !== both[1][name]().trimEnd()) ?? fitting[0];
    return both.map(formats => formats[format]());
  }, [before, after]);
  return html`<${Diff} before=${texts[0]} after=${texts[1]} label=${t('Difference')} />`;
}

/**
 * Returns a function that runs an operation if the key is still as the user saw it. After a conflict, the user sees the
 * other change, and the next attempt replaces that.
 */
function compareAndSwap(name, seen) {
  const key = gatewayKey(name);
  let expected = { modRevision: seen?.modRevision ?? 0, value: seen?.value };
  return async operationOf => {
    const answer = await call('kv/txn', {
      compare: [{ key, target: 'MOD', mod_revision: expected.modRevision }],
      success: [operationOf(key, expected.modRevision !== 0)],
      failure: [{ request_range: { key } }],
    });
    if (answer.succeeded) return;
    const now = answer.responses[0].response_range.kvs?.[0];
    const details = html`<${ValueDiff} before=${expected.value} after=${now?.value} />`;
    expected = { modRevision: now?.mod_revision ?? 0, value: now?.value };
    throw Object.assign(new Error(t('Nothing was saved: another client made the change below. Submit again to overwrite it.')), { details });
  };
}

/** Puts a value, and leaves the key attached to its lease. */
const put = value => (key, exists) => ({ request_put: { key, value, ignore_lease: exists } });

function askToEdit({ key, current }) {
  const swap = compareAndSwap(key, current);
  const bytes = fromBase64(current.value);
  // A text area would change carriage returns.
  const text = bytes.includes(13) ? undefined : asText(bytes);
  let warnedOf;
  confirmChange({
    title: t('Edit {key}', { key: showKey(key) }),
    submit: t('Save'),
    body: html`<${Field} label=${text === undefined ? t('Value in hexadecimal') : t('Value')}>
      <textarea name="value" rows="12" spellcheck=${false} defaultValue=${text ?? toHex(bytes)} />
    <//>`,
    action({ value }) {
      if (text && formatJson(text) && !formatJson(value) && value !== warnedOf) {
        warnedOf = value;
        throw new Error(t('The value is no longer valid JSON. Submit again to save it anyway.'));
      }
      const edited = text === undefined ? fromHex(value) : utf8(value.replaceAll('\r\n', '\n'));
      if (!edited) throw new Error(t('Enter two hexadecimal digits per byte.'));
      return swap(put(toBase64(edited)));
    },
  });
}

export function askToCreate(prefix) {
  confirmChange({
    title: t('New key'),
    submit: t('Create'),
    body: html`<${Field} label=${t('Key')}><input name="key" required spellcheck=${false} defaultValue=${showKey(prefix)} /><//>
      <${Field} label=${t('Value')}><textarea name="value" rows="8" spellcheck=${false} /><//>`,
    async action(fields) {
      const key = gatewayKey(fields.key);
      const { succeeded } = await call('kv/txn', {
        compare: [{ key, target: 'MOD', mod_revision: 0 }],
        success: [put(toBase64(utf8(fields.value.replaceAll('\r\n', '\n'))))(key, false)],
      });
      if (!succeeded) throw new Error(t('This key already exists. Edit it, or choose another name.'));
      location.assign(linkToKey(fields.key));
    },
  });
}

function askToDelete({ key, current }) {
  const swap = compareAndSwap(key, current);
  confirmChange({
    title: t('Delete {key}', { key: showKey(key) }),
    submit: t('Delete'),
    isDangerous: true,
    body: html`<p>${t('You can restore the value until its history is compacted.')}</p>`,
    action: () => swap(encoded => ({ request_delete_range: { key: encoded } })),
  });
}

function askToRestore({ key, current, version }) {
  const swap = compareAndSwap(key, current);
  confirmChange({
    title: t('Restore the value of revision {revision}', { revision: `${version.revision}` }),
    submit: t('Restore'),
    body: html`<p>${current ? t('The value will change as follows:') : t('The key will be recreated without a lease:')}</p>
      <${ValueDiff} before=${current?.value} after=${version.value} />`,
    action: () => swap(put(version.value)),
  });
}

function askForLease({ key, current }) {
  const swap = compareAndSwap(key, current);
  const leaseOf = async ({ seconds, id }) => {
    if (seconds && id) throw new Error(t('Fill in only one of the two fields.'));
    if (seconds) return (await call('lease/grant', { TTL: seconds })).ID;
    return id ? gatewayLease(id) : 0;
  };
  confirmChange({
    title: t('Attach {key} to a lease', { key: showKey(key) }),
    submit: t('Apply'),
    body: html`<p>${t('The key is deleted when its lease ends. Leave both fields empty to detach it.')}</p>
      <${Field} label=${t('TTL of a new lease, in seconds')}><input name="seconds" type="number" min="1" /><//>
      <${Field} label=${t('Or the ID of an existing lease')}><input name="id" pattern="-?[0-9a-fA-F]{1,16}" spellcheck=${false} /><//>`,
    async action(fields) {
      const lease = await leaseOf(fields);
      await swap(encoded => ({ request_put: { key: encoded, ignore_value: true, lease } }));
    },
  });
}

function Value({ base64 }) {
  const [chosen, setChosen] = useState();
  const formats = useMemo(() => formatsOf(base64), [base64]);
  const format = formats[chosen] ? chosen : Object.keys(formats)[0];
  const text = useMemo(formats[format], [formats, format]);
  const names = { json: 'JSON', text: t('Text'), hex: t('Hex') };
  return html`<div class="tabs" role="group" aria-label=${t('Format')}>
      ${Object.keys(formats).map(name => html`<button aria-pressed=${name === format} onClick=${() => setChosen(name)}>${names[name]}</button>`)}
    </div>
    <pre class="value ${format}" tabindex="0" role="group" aria-label=${t('Value')}>${text.slice(0, MAX_SHOWN_CHARS)}</pre>
    ${text.length > MAX_SHOWN_CHARS && html`<p class="muted">${t('Only the beginning is shown.')}</p>`}`;
}

function Current({ current }) {
  const at = (revision, millis) => html`<${Time} millis=${millis} /><small>${t('Revision {revision}', { revision: `${revision}` })}</small>`;
  return html`<div class="card-body">
    <dl class="facts">
      <div><dt>${t('Changed')}</dt><dd>${at(current.modRevision, current.modTime)}</dd></div>
      <div><dt>${t('Created')}</dt><dd>${at(current.createRevision, current.createTime)}</dd></div>
      <div><dt>${t('Version')}</dt><dd>${formatNumber(current.version)}</dd></div>
      <div><dt>${t('Lease')}</dt><dd>
        ${current.lease ? html`<a class="mono" href=${linkTo('leases', { lease: current.lease })}>${current.lease}</a>` : t('none')}
      </dd></div>
    </dl>
    <${Value} base64=${current.value} />
  </div>`;
}

function Version({ details, canChange }) {
  const { version, current } = details;
  const isRestorable = details.isWritable && version.change !== 'deleted' && version.value !== current?.value;
  const restore = canChange
    ? html`<button onClick=${() => askToRestore(details)}>${t('Restore this value')}</button>`
    : html`<span class="muted">${t('To restore it, allow changes')}</span>`;
  return html`<${Card} title=${t('The change in revision {revision}', { revision: `${version.revision}` })} actions=${isRestorable && restore}>
    <div class="card-body">
      ${version.previousValue === undefined && version.change !== 'created' && html`<p class="muted">${t('The previous value has been compacted.')}</p>`}
      <${ValueDiff} before=${version.previousValue} after=${version.value} />
    </div>
  <//>`;
}

export function KeyDetails({ details, canChange }) {
  const { current, history, version } = details;
  const actions = canChange && current && html`<button onClick=${() => askToEdit(details)}>${t('Edit')}</button>
    <button onClick=${() => askForLease(details)}>${t('Lease')}</button>
    <button onClick=${() => askToDelete(details)}>${t('Delete')}</button>`;
  return html`<${Card} title=${html`<span class="mono">${showKey(details.key)}</span>`} actions=${actions}>
      ${current
        ? html`<${Current} current=${current} />`
        : html`<${Empty} title=${details.isReadable ? t('This key does not exist at this revision') : t('You have no permission to read this key')} />`}
    <//>
    ${version && html`<${Version} details=${details} canChange=${canChange} />`}
    ${history.length > 0 && html`<${Card} title=${t('History')}>
      <${Table} rows=${history} keyOf=${change => change.revision} classOf=${change => (change.revision === version?.revision ? 'selected' : '')} columns=${[
        [t('Revision'), ({ revision }) => html`<a href=${linkWith({ version: revision })}>${t('Revision {revision}', { revision: `${revision}` })}</a>`],
        [t('When'), change => html`<${Time} millis=${change.time} />`],
        [t('Event'), change => CHANGES[change.change]()],
        [t('Size'), change => (change.change === 'deleted' ? '–' : formatSize(change.size)), 'number'],
      ]} />
      ${details.hasOlderHistory && html`<p class="card-foot">${t('Move the time slider back for older changes, unless they have been compacted.')}</p>`}
    <//>`}`;
}
