// The time slider, which shows every page as of an earlier revision or moment.
import { serverNow } from './api.js';
import { replaceParams } from './route.js';
import { formatTime, t } from './text.js';
import { html, useEffect, useLayoutEffect, useRef, useState } from './view.js';

/** Returns a time as a field for local dates and times takes it. */
function localText(millis) {
  return new Date(millis - new Date(millis).getTimezoneOffset() * 60_000).toISOString().slice(0, 19);
}

export function TimeBar({ status, past, params, isConnected }) {
  const isPast = Boolean(params.revision || params.time);
  const [dragged, setDragged] = useState();
  const [isChoosingTime, setChoosingTime] = useState(false);
  const timer = useRef();
  const slider = useRef();
  const [oldest, newest] = [status.oldestRevision, status.revision];
  // The slider has one step more than there are revisions, which stands for the live view.
  const position = dragged ?? (isPast ? Number(params.revision) || past?.revision || oldest : newest + 1);
  const show = revision => replaceParams({ revision: revision > newest ? '' : revision, time: '' });
  const onSlide = event => {
    const revision = Number(event.target.value);
    setDragged(revision);
    clearTimeout(timer.current);
    timer.current = setTimeout(() => show(revision), 80);
  };
  useEffect(() => {
    setDragged(undefined);
    setChoosingTime(false);
  }, [params]);
  const backToNow = () => {
    show(Infinity);
    slider.current.focus();
  };
  useLayoutEffect(() => {
    slider.current.value = position;
  });
  const onTime = event => {
    event.preventDefault();
    setChoosingTime(false);
    replaceParams({ revision: '', time: new Date(event.target.elements.time.value).toISOString() });
  };
  let [tone, label] = ['good', t('Live, revision {revision}', { revision: `${newest}` })];
  if (!isConnected) {
    [tone, label] = ['bad', t('Not connected')];
  } else if (dragged === undefined ? isPast : position <= newest) {
    const time = past?.time ? `, ${formatTime(past.time)}` : '';
    [tone, label] = ['warning', t('Revision {revision}', { revision: `${position}` }) + time];
  } else if (!status.hasLeader) {
    [tone, label] = ['bad', t('No leader, revision {revision}', { revision: `${newest}` })];
  }
  return html`<section class="timebar ${isPast ? 'past' : ''}" aria-label=${t('Time')}>
    <span class="moment"><span class="dot ${tone}"></span>${label}</span>
    <div class="slider">
      <button class="quiet" aria-label=${t('Previous revision')} disabled=${Math.min(position, newest) <= oldest}
        onClick=${() => show(Math.min(position, newest) - 1)}>‹</button>
      <input type="range" ref=${slider} min=${oldest} max=${newest + 1} aria-label=${t('Revision')} aria-valuetext=${label}
        onInput=${onSlide} />
      <button class="quiet" aria-label=${t('Next revision')} disabled=${position > newest}
        onClick=${() => show(Math.max(position + 1, oldest))}>›</button>
    </div>
    <button class="primary back" onClick=${backToNow}>${t('Back to now')}</button>
    <button aria-expanded=${isChoosingTime} onClick=${() => setChoosingTime(!isChoosingTime)}>${t('Go to a time')}</button>
    ${isChoosingTime && html`<${TimeForm} millis=${past?.time ?? serverNow()} onSubmit=${onTime} onCancel=${() => setChoosingTime(false)} />`}
  </section>`;
}

function TimeForm({ millis, onSubmit, onCancel }) {
  const [initial] = useState(localText(millis));
  const input = useRef();
  useEffect(() => input.current.focus(), []);
  return html`<form class="actions end" onSubmit=${onSubmit} onKeyDown=${event => event.key === 'Escape' && onCancel()}>
    <span class="muted">${Intl.DateTimeFormat().resolvedOptions().timeZone}</span>
    <input ref=${input} type="datetime-local" name="time" step="1" required aria-label=${t('Time')} defaultValue=${initial} />
    <button class="primary">${t('Show')}</button>
  </form>`;
}
