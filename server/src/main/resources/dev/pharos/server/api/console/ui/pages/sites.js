import { Badge, Card, Empty, Incomplete, Table, Time } from '../components.js';
import { linkTo } from '../route.js';
import { formatNumber, t } from '../text.js';
import { html } from '../view.js';

const STATES = {
  current: { name: () => t('current'), tone: 'good' },
  waiting: { name: () => t('first copy'), tone: 'warning' },
  stale: { name: () => t('stale'), tone: 'warning' },
  dropped: { name: () => t('dropped'), tone: 'bad' },
};

const State = ({ state }) => html`<${Badge} tone=${STATES[state].tone}>${STATES[state].name()}<//>`;

function Confirmed({ link }) {
  if (link.state === 'current') return t('within 10 s');
  return link.confirmed ? html`<${Time} millis=${Date.parse(link.confirmed)} />` : '–';
}

function Share({ site }) {
  const isKnown = !site.site || site.link;
  return html`<li class=${site.share > 0 ? '' : 'muted'}>
    <strong>${Math.round(site.share * 100)}%</strong> ${site.site || t('this site')}${', '}
    ${isKnown ? t('{available} available', site) : t('no link')}${' '}
    ${site.drained && html`<${Badge} tone="warning">${t('drained')}<//>`}${' '}
    ${site.link && site.link !== 'current' && html`<${State} state=${site.link} />`}
  </li>`;
}

export function SitesPage({ data, params }) {
  return html`<${Incomplete} when=${data.isIncomplete} />
    <${Card} title=${t('Links from other sites')}>
      ${data.links.length ? html`<${Table} rows=${data.links} keyOf=${link => `${link.site}/${link.prefix}`} columns=${[
        [t('Site'), link => html`<strong title=${link.source}>${link.site}</strong>`],
        [t('Copy'), link => html`<a class="mono number" href=${linkTo('keys', { prefix: `sites/${link.site}/${link.prefix}` })}>${link.prefix}</a>`],
        [t('State'), link => html`<${State} state=${link.state} />`],
        [t('Confirmed'), link => html`<${Confirmed} link=${link} />`],
        [t('Lag'), link => (link.state === 'current' ? `${formatNumber(link.lagMillis)} ms` : '–'), 'number'],
        [t('Agent'), link => link.agent],
        [t('Problem'), link => link.problem || link.skipped || '–', 'wide'],
      ]} />` : html`<${Empty} title=${t('This site imports no other site')}
        hint=${t('An agent copies the exported services of another site:')} command="pharos agent --site b --import a=URLS" />`}
    <//>
    <${Card} title=${t('Call routing')}>
      ${data.services.length ? html`<${Table} rows=${data.services} keyOf=${service => service.name} columns=${[
        [t('Service'), ({ name }) => html`<a href=${linkTo('services', { service: name, registry: params.registry })}>${name}</a>`],
        [t('Exported'), service => (service.isExported ? t('to other sites') : '–')],
        [t('Calls from this site'), service => html`<ul>${service.sites.map(site => html`<${Share} site=${site} />`)}</ul>`, 'wide'],
      ]} />` : html`<${Empty} title=${t('No service is exported or fails over')}
        command="pharos services settings orders export=true failover=a" />`}
    <//>`;
}
