// Numbers, sizes, times and JSON for people.

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
const NARROW_SPACE = '\u202f';

export function count(number) {
  if (number === null || number === undefined) return '–';
  return Math.round(number).toString().replace(/\B(?=(\d{3})+$)/g, NARROW_SPACE);
}

export function rate(number) {
  if (number === null || number === undefined) return '–';
  return number > 0 && number < 9.95 ? number.toFixed(1) : count(number);
}

export function bytes(number) {
  if (number === null || number === undefined) return '–';
  let unit = 0;
  while (number >= 1024 && unit < UNITS.length - 1) {
    number /= 1024;
    unit++;
  }
  return `${unit === 0 || number >= 100 ? Math.round(number) : number.toFixed(1)} ${UNITS[unit]}`;
}

export function duration(seconds) {
  if (seconds === null || seconds === undefined) return '–';
  if (seconds < 1) return seconds === 0 ? '0 s' : `${Math.max(1, Math.round(seconds * 1000))} ms`;
  if (seconds < 120) return `${Math.round(seconds)} s`;
  if (seconds < 7200) return `${Math.round(seconds / 60)} min`;
  if (seconds < 172800) return `${Math.round(seconds / 3600)} h`;
  return `${Math.round(seconds / 86400)} days`;
}

/// A duration of a request, which may be less than a millisecond.
export const latency = seconds => seconds < 0.01 ? `${(seconds * 1000).toFixed(1)} ms` : seconds >= 1 && seconds < 10 ? `${seconds.toFixed(1)} s` : duration(seconds);

/// A number in the largest of these units that divides it, such as `90s`.
export function exactly(number, units) {
  const unit = Object.keys(units).findLast(each => number && number % units[each] === 0);
  return unit ? number / units[unit] + unit : String(number);
}

export const words = name => name.replaceAll('_', ' ');

/// A moment in the time zone of the browser, with milliseconds.
export function time(ms) {
  const date = new Date(ms);
  if (Number.isNaN(date.getTime())) return String(ms);
  const two = number => String(number).padStart(2, '0');
  const day = `${date.getFullYear()}-${two(date.getMonth() + 1)}-${two(date.getDate())}`;
  const clock = `${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}`;
  return `${day} ${clock}.${String(date.getMilliseconds()).padStart(3, '0')}`;
}

export function clock(ms) {
  return time(ms).slice(11, 16);
}

export function plural(number, one, many = one + 's') {
  return `${count(number)} ${number === 1 ? one : many}`;
}

/// Whether a text is a JSON object or array.
export function isJson(text) {
  try {
    return /^\s*[[{]/.test(text) && JSON.parse(text) !== undefined;
  } catch {
    return false;
  }
}

/// The same JSON with line breaks and indents; other text as it is. Works on the text, so numbers keep their digits.
export function prettyJson(text) {
  if (!isJson(text)) return text;
  const out = [];
  let depth = 0;
  const line = () => '\n' + '  '.repeat(Math.min(depth, 40));
  for (const [token] of text.matchAll(/"(?:[^"\\]|\\.)*"|[^\s[\]{},:"]+|[[\]{},:]/g)) {
    const last = out[out.length - 1];
    if (token === '{' || token === '[') {
      out.push(token);
      depth++;
      out.push(line());
    } else if (token === '}' || token === ']') {
      depth--;
      const isEmpty = out.length > 1 && last.startsWith('\n') && /[[{]/.test(out[out.length - 2]);
      if (isEmpty) out.pop();
      out.push(isEmpty ? token : line() + token);
    } else if (token === ',') {
      out.push(token, line());
    } else {
      out.push(token === ':' ? ': ' : token);
    }
  }
  return out.join('');
}

/// A CSV file with these rows. What a spreadsheet would take for a formula gets an apostrophe before it; also within a
/// cell, because in some countries spreadsheets begin a new one after a semicolon.
export function csv(rows) {
  const cell = value => {
    let text = value === null || value === undefined ? '' : String(value);
    if (/^[\s]*[=+\-@\t\r]/.test(text) && !/^-?\d+(\.\d+)?$/.test(text)) text = "'" + text;
    text = text.replace(/([;\t\r\n]["\s]*)(?=[=+\-@])/g, "$1'");
    return /[",\r\n;\t']/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
  };
  return rows.map(row => row.map(cell).join(',') + '\r\n').join('');
}
