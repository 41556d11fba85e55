// Shared configuration: its files, versions and readers. The server checks and plans a change, and the browser writes it.
import { call, post } from '../api.js';
import { toBase64, utf8 } from '../bytes.js';
import { ActionForm, Badge, Card, Empty, Field, Incomplete, Notice, Table, Time, confirmChange } from '../components.js';
import { Diff } from '../diff.js';
import { linkWith } from '../route.js';
import { t } from '../text.js';
import { html, useState } from '../view.js';

const REPORT_SECONDS = 30;

const Changes = ({ changes }) => changes.map(({ key, before, after }) => html`<div key=${key}>
  <p class="mono">${key}</p>
  ${before === undefined
    ? html`<p class="muted">${t('Too large to show.')}</p>`
    : html`<${Diff} before=${before} after=${after} label=${key} />`}
</div>`);

/** Instances write their reports only while a request key exists, which has a lease. */
async function requestStatus(appPrefix) {
  const { ID } = await call('lease/grant', { TTL: REPORT_SECONDS });
  const token = Array.from(crypto.getRandomValues(new Uint8Array(16)), byte => (byte & 15).toString(16)).join('');
  await call('kv/put', { key: toBase64(utf8(`${appPrefix}?ask-${token}`)), value: btoa('REPORT'), lease: ID });
}

/** Shows the difference, and publishes it unless it has changed meanwhile. */
async function askToPublish(appPrefix, change, message = '') {
  const [, prefix, application] = appPrefix.match(/^(.*?)([^/]+)\/$/);
  const planWith = text => post('config-plan', { prefix, application, message: text, ...change });
  const { changes } = await planWith('');
  if (!changes.length) throw new Error(t('There are no changes.'));
  confirmChange({
    title: t('Publish a version'),
    submit: t('Publish'),
    body: html`<${Changes} changes=${changes} />
      <${Field} label=${t('Message')} hint=${t('All instances receive the version at once. For a canary rollout, use pharos config push --canary.')}>
        <input name="message" defaultValue=${message} />
      <//>`,
    async action(fields) {
      const plan = await planWith(fields.message);
      let isCurrent = JSON.stringify(plan.changes) === JSON.stringify(changes);
      for (const transaction of plan.transactions) isCurrent &&= (await call('kv/txn', transaction)).succeeded;
      if (!isCurrent) throw new Error(t('A key was changed concurrently, so nothing was written. Cancel, and retry.'));
      // The version is published, so a failure here must not invite a repetition.
      await requestStatus(appPrefix).catch(() => {});
    },
  });
}

/** Keeps the user's text when the page updates. The diff then shows what would be overwritten. */
function Editor({ appPrefix, name, content, onClose }) {
  const [original] = useState(content ?? '');
  const action = fields => askToPublish(appPrefix, { key: name ?? appPrefix + fields.name, content: fields.content.replaceAll('\r\n', '\n') });
  return html`<${ActionForm} action=${action} submit=${t('Check')} onCancel=${onClose}>
    ${!name && html`<${Field} label=${t('Name')}><input name="name" required placeholder="application.yml" /><//>`}
    <${Field} label=${t('Content')}><textarea name="content" rows="16" spellcheck=${false} defaultValue=${original} /><//>
  <//>`;
}

function File({ data, name, canChange }) {
  const [isEditing, setEditing] = useState(false);
  return html`<${Card} title=${name} actions=${canChange && !isEditing && html`<button onClick=${() => setEditing(true)}>${t('Edit')}</button>`}>
    <div class="card-body">
      ${canChange && isEditing
        ? html`<${Editor} appPrefix=${data.prefix} name=${name} content=${data.content} onClose=${() => setEditing(false)} />`
        : html`<${Diff} before=${data.content} after=${data.content} isWhole label=${name} />
          ${canChange && html`<${ActionForm} action=${() => askToPublish(data.prefix, { key: name })} submit=${t('Delete')} isDangerous />`}`}
    </div>
  <//>`;
}

function Files({ data, params, canChange }) {
  const [isCreating, setCreating] = useState(false);
  return html`<${Card} title=${t('Files')} actions=${canChange && html`<button onClick=${() => setCreating(true)}>${t('New file')}</button>`}>
    ${canChange && isCreating && html`<div class="card-body"><${Editor} appPrefix=${data.prefix} onClose=${() => setCreating(false)} /></div>`}
    ${data.files.length
      ? html`<ul class="entries">${data.files.map(key => html`<li key=${key}>
        <a href=${linkWith({ key: key.replaceAll('%', '%25'), version: '' })} aria-current=${key === params.key ? 'true' : undefined}>
          <span>${key.slice(data.prefix.length)}</span>
        </a>
      </li>`)}</ul>`
      : html`<${Empty} title=${t('“{application}” has no files', { application: data.application })} hint=${t('To publish the files of a directory:')} command="pharos config push DIR" />`}
    <${Incomplete} when=${data.files.length < data.count} />
  <//>`;
}

function Versions({ data }) {
  const names = keys => keys.map(key => key.slice(data.prefix.length)).join(', ');
  return data.versions.length > 0 && html`<${Card} title=${t('History')}>
    ${data.writtenDirectly.length > 0 && html`<${Notice} tone="warning">${t('Changed directly since the latest version: {keys}', { keys: names(data.writtenDirectly) })}<//>`}
    <${Table} rows=${data.versions} keyOf=${version => version.number} columns=${[
      [t('Version'), ({ number }) => html`<a href=${linkWith({ version: number, key: '' })}>${t('Version {number}', { number: `${number}` })}</a>`],
      [t('Time'), ({ time }) => html`<${Time} millis=${Date.parse(time)} />`],
      [t('Author'), ({ author }) => author],
      [t('Files'), ({ keys, count }) => names(keys) + (count > keys.length ? ', …' : '')],
      [t('Message'), ({ message }) => message],
    ]} />
  <//>`;
}

function Version({ data, number, canChange }) {
  const rollBack = () => askToPublish(data.prefix, { version: number }, `Roll back to version ${number}`);
  return html`<${Card} title=${t('Version {number}', { number })}>
    <div class="card-body">
      <${Changes} changes=${data.changes} />
      ${canChange && html`<${ActionForm} action=${rollBack} submit=${t('Roll back to this version')} />`}
    </div>
  <//>`;
}

function Instances({ data, canAsk }) {
  const states = {
    current: ['good', t('current')],
    canary: ['accent', t('canary')],
    rejected: ['bad', t('rejected')],
    unhealthy: ['warning', t('unhealthy')],
  };
  return html`<${Card} title=${t('Instances')}>
    ${data.instances.length > 0 && html`<${Table} rows=${data.instances} keyOf=${each => each.id} columns=${[
      [t('Application'), ({ id }) => id.replace(/\/[^/]*$/, '')],
      [t('Instance'), ({ instance }) => instance],
      [t('Version'), ({ version }) => version],
      [t('State'), ({ state }) => html`<${Badge} tone=${states[state][0]}>${states[state][1]}<//>`],
      [t('Details'), ({ details }) => details],
    ]} />`}
    <div class="card-body">
      ${canAsk
        ? html`<${ActionForm} action=${() => requestStatus(data.prefix)} submit=${t('Request status')} />`
        : html`<${Empty} title=${t('Instances report only on request')} hint=${t('Allow changes to query them here, or run:')} command="pharos config status APPLICATION" />`}
    </div>
  <//>`;
}

function Application({ data, params, canChange: isAllowed }) {
  if (data.problem) return html`<${Notice} tone="warning">${data.problem}<//>`;
  const canChange = isAllowed && data.isWritable;
  const name = params.key?.replaceAll('%25', '%');
  const detail = data.content !== undefined && name
    ? html`<${File} key=${name} data=${data} name=${name} canChange=${canChange} />`
    : data.changes && params.version && html`<${Version} data=${data} number=${params.version} canChange=${canChange} />`;
  const isRejected = data.instances.some(({ state }) => state === 'rejected');
  return html`${isRejected && html`<${Notice} tone="warning">${t('An instance has rejected the configuration, so new instances may fail to start.')}<//>`}
    <div class="keys ${detail ? 'with-key' : ''}"><${Files} data=${data} params=${params} canChange=${canChange} />${detail}</div>
    <${Versions} data=${data} />
    <${Instances} data=${data} canAsk=${canChange} />`;
}

export function ConfigPage(props) {
  const { application, applications } = props.data;
  const choose = ({ target }) => { location.hash = linkWith({ application: target.value.replaceAll('%', '%25'), key: '', version: '' }); };
  return html`<${Field} label=${t('Application')} hint=${t('All applications read the configuration named “application”.')}>
      <select value=${application} onChange=${choose}>${applications.map(name => html`<option key=${name}>${name}</option>`)}</select>
    <//>
    <${Application} key=${application} ...${props} />`;
}
