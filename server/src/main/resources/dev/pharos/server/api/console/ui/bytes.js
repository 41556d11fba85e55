// Keys and values are bytes. The server writes a key as UTF-8, with %XX for percent signs and all other bytes.

export const utf8 = text => new TextEncoder().encode(text);

export const fromBase64 = text => Uint8Array.from(atob(text), letter => letter.charCodeAt(0));

export const toBase64 = bytes => btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(''));

export function keyBytes(key) {
  const parts = key.split(/(%[0-9A-Fa-f]{2})/);
  return Uint8Array.from(parts.flatMap((part, i) => (i % 2 ? parseInt(part.slice(1), 16) : [...utf8(part)])));
}

/** Returns a key as the JSON gateway takes it. */
export const gatewayKey = key => toBase64(keyBytes(key));

/** Formats a key for display. A percent sign stays escaped where it would look like an escape. */
export const showKey = key => key.replace(/%25(?![0-9A-Fa-f]{2})/g, '%');

/** Returns the end of the range of all keys with a prefix. */
export function prefixEnd(prefix) {
  const last = prefix.findLastIndex(byte => byte < 0xff);
  return last < 0 ? Uint8Array.of(0) : Uint8Array.of(...prefix.slice(0, last), prefix[last] + 1);
}

/** Returns a lease id as the JSON gateway takes it: in decimal, and as text because it has 64 bits. */
export function gatewayLease(hex) {
  return `${hex.startsWith('-') ? '-' : ''}${BigInt(`0x${hex.replace('-', '')}`)}`;
}

/** Returns a value as text, or undefined if it isn't UTF-8 or has control characters other than white space. */
export function asText(bytes) {
  try {
    const text = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
    return /[\0-\x08\x0b\x0c\x0e-\x1f\x7f]/.test(text) ? undefined : text;
  } catch {
    return undefined;
  }
}

export const toHex = bytes => Array.from(bytes, byte => byte.toString(16).padStart(2, '0')).join(' ');

/** Returns undefined unless the text consists of pairs of hexadecimal digits and white space. */
export function fromHex(text) {
  const digits = text.replace(/\s/g, '');
  return digits.length % 2 || /[^0-9a-f]/i.test(digits)
    ? undefined
    : Uint8Array.from(digits.match(/../g) ?? [], pair => parseInt(pair, 16));
}

export function hexDump(bytes) {
  const lines = [];
  for (let at = 0; at < bytes.length; at += 16) {
    const row = bytes.subarray(at, at + 16);
    const letters = Array.from(row, byte => (byte > 31 && byte < 127 ? String.fromCharCode(byte) : '.')).join('');
    lines.push(`${at.toString(16).padStart(6, '0')}  ${toHex(row).padEnd(47)}  ${letters}`);
  }
  return lines.join('\n');
}

/** Indents a JSON object or array; undefined for other input. It edits the string, so long numbers stay exact. */
export function formatJson(text) {
  try {
    if (!(JSON.parse(text) instanceof Object)) return undefined;
  } catch {
    return undefined;
  }
  let depth = 0;
  const newLine = () => `\n${'  '.repeat(Math.min(depth, 40))}`;
  return text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|[{[]\s*[}\]]|[{}[\],:]|\s+/g, token => {
    if (token === '{' || token === '[') {
      depth++;
      return token + newLine();
    }
    if (token === '}' || token === ']') {
      depth--;
      return newLine() + token;
    }
    return token === ',' ? `,${newLine()}` : token === ':' ? ': ' : token.trim();
  });
}
