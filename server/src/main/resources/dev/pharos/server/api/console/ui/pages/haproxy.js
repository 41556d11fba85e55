import { call } from '../api.js';
import { gatewayKey, gatewayLease, toBase64, utf8 } from '../bytes.js';
import { Badge, Card, Empty, KeyLink, Notice, Table, Time, confirmChange } from '../components.js';
import { Diff } from '../diff.js';
import { linkTo, linkWith, replaceParams } from '../route.js';
import { t } from '../text.js';
import { html } from '../view.js';
import { CHANGES } from './key.js';

/** The request ends with the proxy's lease, so a proxy that has stopped doesn't find it days later. */
function request(proxy, text) {
  return call('kv/put', { key: gatewayKey(proxy.requestKey), value: toBase64(utf8(text)), lease: gatewayLease(proxy.lease) });
}

function askToRollBack(proxy, { number }) {
  confirmChange({
    title: t('Roll {name} back to generation {number}', { name: proxy.name, number: `${number}` }),
    submit: t('Roll back'),
    isDangerous: true,
    body: html`<p>${t('Until you resume it, the proxy ignores the registry and routes only to the instances of that generation, even if they no longer exist.')}</p>`,
    action: () => request(proxy, `rollback ${number}`),
  });
}

function askToResume(proxy) {
  confirmChange({
    title: t('Resume {name}', proxy),
    submit: t('Resume'),
    body: html`<p>${t('The proxy will apply registry changes again.')}</p>`,
    action: () => request(proxy, 'resume'),
  });
}

function State({ proxy, canChange }) {
  return html`${proxy.problem && html`<${Notice} tone="bad">${proxy.problem}<//>`}
    ${proxy.conflicts.map(conflict => html`<${Notice} tone="warning">${conflict}<//>`)}
    ${proxy.hasOpenRequest && html`<${Notice}>${t('The proxy has not processed the last request yet.')}<//>`}
    ${proxy.pinned !== undefined && html`<${Notice} tone="warning">
      <div class="actions">
        ${t('Rolled back to generation {number}. The proxy ignores the registry.', { number: `${proxy.pinned}` })}
        ${canChange && html`<button onClick=${() => askToResume(proxy)}>${t('Resume')}</button>`}
      </div>
    <//>`}`;
}

function Files({ generation, isWhole }) {
  const { files, previousFiles, sources, revision } = generation;
  if (!files) return html`<${Empty} title=${t('The files are not in the registry')} hint=${t('They are too large or not yet published.')} />`;
  const noteOf = path => line => sources?.[path][line]?.map(key => html`<small>
    ${t('from')} <${KeyLink} name=${key} params=${{ revision, time: '' }} />
  </small>`);
  return html`<div class="card-body">
    ${Object.entries(files).filter(([path, text]) => isWhole || text !== previousFiles?.[path]).map(([path, text]) => html`
      <h3 class="mono">${path}</h3>
      <${Diff} before=${previousFiles ? previousFiles[path] ?? '' : text} after=${text} isWhole=${isWhole || !previousFiles}
        noteOf=${noteOf(path)} label=${path} />`)}
    ${!sources && html`<p class="muted">${t('The source keys of the lines are unknown because the revision has been compacted.')}</p>`}
  </div>`;
}

function Generation({ generation, params }) {
  const isWhole = params.whole === 'true';
  const toggle = html`<label>
    <input type="checkbox" checked=${isWhole} onChange=${event => replaceParams({ whole: event.target.checked || '' })} />
    ${t('Show unchanged lines')}
  </label>`;
  return html`<${Card} title=${t('Generation {number}', { number: `${generation.number}` })} actions=${toggle}>
    ${generation.changes?.length > 0 && html`<${Table} rows=${generation.changes} columns=${[
      [t('Caused by'), ({ key, revision }) => html`<${KeyLink} name=${key} params=${{ version: revision, revision, time: '' }} />`],
      [t('Event'), change => CHANGES[change.change]()],
      [t('Revision'), change => change.revision, 'number'],
    ]} />`}
    <${Files} generation=${generation} isWhole=${isWhole} />
  <//>`;
}

export function HaproxyPage({ data, params, canChange }) {
  const proxy = data.proxies.find(({ name }) => name === data.selected);
  const stopped = data.stopped.map(name => html`<${Notice} tone="warning">
    <h2>${t('Proxy {proxy} has stopped reporting', { proxy: name })}</h2>
    ${t('Restart haproxy-template. HAProxy may still be running with an outdated configuration.')}
  <//>`);
  const tabs = data.proxies.length > 0 && html`<nav class="tabs" aria-label=${t('Proxies')}>
    ${data.proxies.map(({ name, problem, pinned }) => html`<a href=${linkTo('haproxy', { proxy: name })} aria-current=${name === data.selected ? 'true' : undefined}>
      <span class="dot ${problem ? 'bad' : pinned === undefined ? 'good' : 'warning'}"></span>${name}
    </a>`)}
  </nav>`;
  if (!proxy) {
    return html`${stopped}${tabs}<section class="card">
      <${Empty} title=${params.proxy ? t('Proxy {proxy} is not running', params) : t('No proxy publishes its configuration')}
        hint=${t('Add --publish to the options of haproxy-template:')} command="haproxy-template --home /tmp/lb --exec --set http=127.0.0.1:8080 --publish lb-1" />
    </section>`;
  }
  const mayChange = canChange && proxy.isWritable;
  return html`${stopped}${tabs}
    <${State} proxy=${proxy} canChange=${mayChange} />
    <${Card} title=${t('Generations')}>
      <${Table} rows=${data.generations} keyOf=${generation => generation.number}
        classOf=${({ number }) => (number === data.generation?.number ? 'selected' : '')} columns=${[
        [t('Generation'), ({ number }, i) => html`<a href=${linkWith({ generation: number })}>${t('Generation {number}', { number: `${number}` })}</a>
          ${i === 0 && html` <${Badge} tone="good">${t('in use')}<//>`}`, 'narrow'],
        [t('When'), generation => html`<${Time} millis=${generation.time} />`, 'narrow'],
        [t('Method'), generation => generation.how],
        [t('Revision'), ({ revision }) => html`<a href=${linkTo('services', { revision, time: '' })}>${revision}</a>`, 'number'],
        mayChange && [t('Actions'), (generation, i) => i > 0 && html`<button aria-label="${t('Roll back')}: ${generation.number}" onClick=${() => askToRollBack(proxy, generation)}>${t('Roll back')}</button>`, 'narrow'],
      ]} />
    <//>
    ${data.generation && html`<${Generation} generation=${data.generation} params=${params} />`}`;
}
