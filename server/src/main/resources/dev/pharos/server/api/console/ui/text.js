// Texts in the user's language, and numbers, sizes and times as that language writes them.
import { shared, stored } from './view.js';

export const language = stored('language', navigator.language.startsWith('zh') ? 'zh' : 'en');

/** The translations by their English texts. English needs none. */
export const translations = shared({});

export async function loadLanguage(code) {
  translations.set(code === 'zh' ? (await import('./zh.js')).default : {});
  document.documentElement.lang = code === 'zh' ? 'zh-CN' : 'en';
}

/** Translates a text, and fills in its {placeholders}. */
export function t(text, values = {}) {
  return (translations.get()[text] ?? text).replace(/{(\w+)}/g, (_, name) =>
    typeof values[name] === 'number' ? formatNumber(values[name]) : values[name],
  );
}

const formats = new Map();

/** Formats take long to create, so each is kept. */
function formatOf(kind, options) {
  const key = kind + language.get();
  const locale = navigator.language.startsWith(language.get()) ? navigator.language : language.get();
  if (!formats.has(key)) formats.set(key, new Intl[kind](locale, options));
  return formats.get(key);
}

export function formatNumber(number) {
  return number === undefined ? '–' : formatOf('NumberFormat', { maximumFractionDigits: 1 }).format(number);
}

export function formatSize(bytes) {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${formatNumber(bytes / 1024 ** power)} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`;
}

export function formatMicros(micros) {
  return micros < 1000 ? `${formatNumber(micros)} µs` : `${formatNumber(micros / 1000)} ms`;
}

export function formatSeconds(seconds) {
  const [days, hours, minutes] = [seconds / 86400, (seconds / 3600) % 24, (seconds / 60) % 60].map(Math.floor);
  const parts = [
    days && t('{days} d', { days }),
    hours && t('{hours} h', { hours }),
    minutes && t('{minutes} min', { minutes }),
    seconds % 60 && t('{seconds} s', { seconds: seconds % 60 }),
  ];
  const first = parts.findIndex(Boolean);
  return first < 0 ? t('{seconds} s', { seconds }) : parts.slice(first, first + 2).filter(Boolean).join(' ');
}

export function formatTime(millis) {
  return formatOf('DateTimeFormat', { dateStyle: 'medium', timeStyle: 'medium' }).format(millis);
}

export function formatRelative(millis, now) {
  const seconds = (millis - now) / 1000;
  if (Math.abs(seconds) < 2) return t('just now');
  const units = [['day', 86400], ['hour', 3600], ['minute', 60], ['second', 1]];
  const [unit, length] = units.find(([, size]) => Math.abs(seconds) >= size);
  return formatOf('RelativeTimeFormat').format(Math.trunc(seconds / length), unit);
}
