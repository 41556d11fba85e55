// A line chart of the last minutes, with one line for each member.
import { formatRelative, t } from './text.js';
import { html } from './view.js';

/** Samples are five seconds apart; a longer pause interrupts the line. */
const MAX_GAP_SECONDS = 12;

/** Returns 1, 2 or 5 times a power of ten. */
function roundUp(value) {
  const power = 10 ** Math.floor(Math.log10(value));
  return [1, 2, 5, 10].find(factor => factor * power >= value) * power;
}

/** A series has a `name`, `points` as [second, value], and a `summary` for the legend, which stands for the lines. */
export function Chart({ series, now, format, minimum }) {
  const oldest = Math.min(now / 1000, ...series.map(({ points }) => points[0]?.[0] ?? Infinity));
  const width = 60 * Math.min(5, 1 + Math.floor((now / 1000 - oldest) / 60));
  const start = now / 1000 - width;
  const visible = series.map(({ points }) => points.filter(([second]) => second >= start));
  const top = roundUp(Math.max(minimum, ...visible.flat().map(([, value]) => value)));
  const pathOf = points => points.map(([second, value], i) => {
    const place = `${(second - start).toFixed(1)},${(100 - (100 * value) / top).toFixed(1)}`;
    return i > 0 && second - points[i - 1][0] <= MAX_GAP_SECONDS ? `L${place}` : `M${place}h0`;
  }).join('');
  return html`<div class="chart" aria-hidden="true">
      <div class="y-axis"><span>${format(top)}</span><span>${format(top / 2)}</span><span>0</span></div>
      <svg viewBox="0 0 ${width} 100" preserveAspectRatio="none">
        <path class="grid" d="M0,0H${width}M0,50H${width}M0,100H${width}" />
        ${visible.map((points, i) => html`<path class="line series-${i % 5}" d=${pathOf(points)} />`)}
      </svg>
      <div class="x-axis"><span>${formatRelative(now - 1000 * width, now)}</span><span>${t('now')}</span></div>
    </div>
    <ul class="legend">
      ${series.map(({ name, summary }, i) => html`<li><span class="dot series-${i % 5}"></span>${name} <strong>${summary}</strong></li>`)}
    </ul>`;
}
