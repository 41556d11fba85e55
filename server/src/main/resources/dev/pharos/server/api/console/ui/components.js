// The parts that several pages use.
import { serverNow } from './api.js';
import { showKey } from './bytes.js';
import { linkToKey, linkWith, replaceParams, route } from './route.js';
import { formatRelative, formatSeconds, formatTime, t } from './text.js';
import { html, shared, stored, useEffect, useLayoutEffect, useRef, useState } from './view.js';

export const timeStyle = stored('times', 'relative');

const clock = shared(0);
setInterval(() => clock.set(Date.now()), 1000);

export function Time({ millis }) {
  clock.use();
  const isRelative = timeStyle.use() === 'relative';
  if (millis === undefined) return html`<span class="muted" title=${t('This member has no record of the time.')}>–</span>`;
  const [absolute, relative] = [formatTime(millis), formatRelative(millis, serverNow())];
  return html`<time datetime=${new Date(millis).toISOString()} title=${isRelative ? absolute : relative}>
    ${isRelative ? relative : absolute}
  </time>`;
}

export function Countdown({ until }) {
  clock.use();
  if (until === undefined) return html`<span class="muted">–</span>`;
  return html`<span class="countdown">${formatSeconds(Math.max(0, Math.ceil((until - serverNow()) / 1000)))}</span>`;
}

/** `tone` is good, warning, bad or accent; without one, the badge is grey. */
export const Badge = ({ tone = '', children }) => html`<span class="badge ${tone}">${children}</span>`;

export const Tags = ({ values }) => html`<span class="tags">${values.map(value => html`<span>${value}</span>`)}</span>`;

export const KeyLink = ({ name, params }) => html`<a class="mono" href=${linkToKey(name, params)}>${showKey(name)}</a>`;

export function Card({ title, actions, children }) {
  return html`<section class="card">
    <div class="card-head"><h2>${title}</h2>${actions && html`<div class="actions">${actions}</div>`}</div>
    ${children}
  </section>`;
}

/** Explains why a view is empty, and suggests a command. */
export function Empty({ title, hint, command }) {
  return html`<div class="empty">
    <p><strong>${title}</strong></p>
    ${hint && html`<p>${hint}</p>`} ${command && html`<code class="command">${command}</code>`}
  </div>`;
}

export const Notice = ({ tone = '', children }) => html`<div class="notice ${tone}">${children}</div>`;

export function Incomplete({ when }) {
  return when && html`<${Notice} tone="warning">${t('The list is too long to show in full. Narrow it down.')}<//>`;
}

/**
 * A table that becomes a list of blocks on narrow screens. A column is [heading, cell function, optional class], or
 * false to leave it out.
 */
export function Table({ rows, columns, keyOf, classOf }) {
  const shown = columns.filter(Boolean);
  return html`<table>
    <thead><tr>${shown.map(([heading, , style]) => html`<th scope="col" class=${style}>${heading}</th>`)}</tr></thead>
    <tbody>
      ${rows.map((row, i) => html`<tr key=${keyOf ? keyOf(row) : i} class=${classOf?.(row)}>
        ${shown.map(([heading, cell, style]) => html`<td class=${style} data-label=${heading}><div>${cell(row, i)}</div></td>`)}
      </tr>`)}
    </tbody>
  </table>`;
}

/** The links of a list that is paginated by the parameter `from`. */
export function Pager({ next, from }) {
  if (next === undefined && !from) return null;
  return html`<div class="pager">
    ${from && html`<a href=${linkWith({ from: '' })}>${t('First page')}</a>`}
    ${next !== undefined && html`<a href=${linkWith({ from: next })}>${t('Next page')}</a>`}
  </div>`;
}

/** A text field that sets a parameter of the address shortly after each keystroke. */
export function ParamInput({ name, label, placeholder }) {
  const input = useRef();
  const timer = useRef();
  const value = route.use().params[name] ?? '';
  useLayoutEffect(() => {
    if (!timer.current) input.current.value = value;
  }, [value]);
  useEffect(() => () => clearTimeout(timer.current), []);
  const onInput = () => {
    clearTimeout(timer.current);
    timer.current = setTimeout(() => {
      timer.current = undefined;
      replaceParams({ [name]: input.current.value, from: '' });
    }, 200);
  };
  return html`<input type="search" ref=${input} aria-label=${label} placeholder=${placeholder ?? label}
    spellcheck=${false} onInput=${onInput} />`;
}

export function Field({ label, hint, children }) {
  return html`<label class="field"><span>${label}</span>${children}${hint && html`<small>${hint}</small>`}</label>`;
}

export function Modal({ label, onClose, children }) {
  const dialog = useRef();
  useLayoutEffect(() => {
    const element = dialog.current;
    element.showModal();
    return () => element.close();
  }, []);
  return html`<dialog ref=${dialog} aria-label=${label} onCancel=${onClose}>${children}</dialog>`;
}

/** A form that runs `action` with its fields, and shows why that failed. */
export function ActionForm({ action, submit, isDangerous, onCancel, children }) {
  const [state, setState] = useState({});
  const onSubmit = async event => {
    event.preventDefault();
    if (state.isBusy) return;
    setState({ isBusy: true });
    try {
      await action(Object.fromEntries(new FormData(event.target)));
      setState({});
    } catch (error) {
      setState({ error });
    }
  };
  const { error } = state;
  const isUncertain = error instanceof TypeError || error instanceof DOMException || error?.status >= 502;
  return html`<form onSubmit=${onSubmit}>
    ${children}
    ${error && html`<div class="notice bad" role="alert">
      <p>${error.message}</p>
      ${isUncertain && html`<p>${t('The outcome is unknown. Check the page before you retry.')}</p>`} ${error.details}
    </div>`}
    <div class="actions end">
      ${onCancel && html`<button type="button" onClick=${onCancel}>${t('Cancel')}</button>`}
      <button class=${isDangerous ? 'danger' : 'primary'} aria-disabled=${state.isBusy}>${submit}</button>
    </div>
  </form>`;
}

const question = shared(undefined);
const confirmation = shared('');

// A dialog belongs to the view that opened it.
addEventListener('hashchange', () => question.set(undefined));

/**
 * Asks before a change. `body` explains it and has the fields, `submit` names the button, and `action` makes the change
 * with the values of the fields. The dialog ignores later updates of the page.
 */
export const confirmChange = change => question.set(change);

export function ChangeDialog() {
  const change = question.use();
  const message = confirmation.use();
  useEffect(() => {
    const timer = setTimeout(() => confirmation.set(''), 4000);
    return () => clearTimeout(timer);
  }, [message]);
  const close = () => question.get() === change && question.set(undefined);
  const action = async fields => {
    await change.action(fields);
    close();
    confirmation.set(t('Change applied.'));
  };
  return html`<div role="status">${message && html`<div class="toast">${message}</div>`}</div>
    ${change && html`<${Modal} label=${change.title} onClose=${close}>
      <h2>${change.title}</h2>
      <${ActionForm} action=${action} submit=${change.submit} isDangerous=${change.isDangerous} onCancel=${close}>
        ${change.body}
      <//>
    <//>`}`;
}
