// The difference between two texts, line by line.
import { t } from './text.js';
import { html, useMemo } from './view.js';

const CONTEXT_LINES = 3;
const MAX_TABLE_CELLS = 4_000_000;
const MAX_SHOWN_LINES = 3000;

const linesOf = text => (text === '' ? [] : text.replace(/\n$/, '').split('\n'));

/** Returns the pairs of positions of a longest common subsequence; none if the texts are too long for that. */
function commonLines(a, b) {
  const width = b.length + 1;
  if ((a.length + 1) * width > MAX_TABLE_CELLS) return [];
  const longest = new Uint16Array((a.length + 1) * width);
  for (let i = a.length - 1; i >= 0; i--) {
    for (let j = b.length - 1; j >= 0; j--) {
      const at = i * width + j;
      longest[at] = a[i] === b[j] ? longest[at + width + 1] + 1 : Math.max(longest[at + width], longest[at + 1]);
    }
  }
  const pairs = [];
  for (let i = 0, j = 0; i < a.length && j < b.length; ) {
    if (a[i] === b[j]) pairs.push([i++, j++]);
    else if (longest[(i + 1) * width + j] >= longest[i * width + j + 1]) i++;
    else j++;
  }
  return pairs;
}

/** Returns all lines with their sign, and their number in the new text if they are in it. */
function compare(before, after) {
  const [a, b] = [linesOf(before), linesOf(after)];
  const shorter = Math.min(a.length, b.length);
  let head = 0;
  let tail = 0;
  while (head < shorter && a[head] === b[head]) head++;
  while (head + tail < shorter && a.at(-1 - tail) === b.at(-1 - tail)) tail++;
  const common = [
    ...Array.from({ length: head }, (_, i) => [i, i]),
    ...commonLines(a.slice(head, a.length - tail), b.slice(head, b.length - tail)).map(([i, j]) => [head + i, head + j]),
    ...Array.from({ length: tail + 1 }, (_, i) => [a.length - tail + i, b.length - tail + i]),
  ];
  const lines = [];
  let [i, j] = [0, 0];
  for (const [nextI, nextJ] of common) {
    while (i < nextI) lines.push({ sign: '-', text: a[i++] });
    while (j < nextJ) lines.push({ sign: '+', text: b[j++], number: j });
    if (j < b.length) lines.push({ sign: ' ', text: b[j++], number: j });
    i++;
  }
  return lines;
}

/** Replaces the lines far from any change by gaps. */
function withoutUnchanged(lines) {
  const isNear = i => lines.slice(Math.max(0, i - CONTEXT_LINES), i + CONTEXT_LINES + 1).some(line => line.sign !== ' ');
  return lines.flatMap((line, i) => (isNear(i) ? line : i > 0 && isNear(i - 1) ? { sign: ' ', text: '⋯' } : []));
}

/** `noteOf` returns what to show below the line with a number. */
export function Diff({ before, after, isWhole, noteOf, label }) {
  const lines = useMemo(() => {
    const all = compare(before, after);
    return isWhole ? all : withoutUnchanged(all);
  }, [before, after, isWhole]);
  if (!lines.length) return html`<p class="muted">${t('No lines differ.')}</p>`;
  const styles = { '+': 'added', '-': 'removed' };
  return html`<div class="diff" tabindex="0" role="group" aria-label=${label}>
    ${lines.slice(0, MAX_SHOWN_LINES).map(line => html`<div class=${styles[line.sign]}>
      <span class="number" aria-hidden="true">${line.number}</span>
      <span class="sign">${line.sign}</span>
      <span class="text">${line.text}${line.number && noteOf?.(line.number)}</span>
    </div>`)}
    ${lines.length > MAX_SHOWN_LINES && html`<p>${t('and {count} more', { count: lines.length - MAX_SHOWN_LINES })}</p>`}
  </div>`;
}
