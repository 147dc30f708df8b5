// The tables that restores and undeletes share.
import {el, plural} from '../page.js';
import {button, empty, table} from '../ui.js';

const ROWS_PER_LOAD = 200;
const PAGES_PER_LOAD = 20;

/** Returns a table that grows on request. `load` takes a cursor, and returns rows and the next cursor. */
export async function paged(
  columns,
  load,
  {label = 'List of changes', none = 'Nothing changed between these moments. Choose others.'} = {},
) {
  const element = el('div');
  const rows = [];
  let cursor;
  async function more() {
    const wanted = rows.length + ROWS_PER_LOAD;
    for (let pages = 0; pages < PAGES_PER_LOAD && rows.length < wanted && cursor !== null; pages++) {
      const [found, next] = await load(cursor);
      rows.push(...found);
      cursor = next ?? null;
    }
    element.replaceChildren(
      rows.length ? table(label, columns, rows) : empty(cursor === null ? none : 'Nothing in the keys read so far.'),
      cursor === null ? '' : button('Load more', more),
    );
  }
  await more();
  return element;
}

export function steps(label, count, first) {
  return count
    ? el(
        'div',
        {},
        el(
          'p',
          {},
          `${plural(count, 'key')} ${label}${count > first.length ? `; the first ${first.length} are shown` : ''}.`,
        ),
        table(
          'Keys ' + label,
          [
            {title: 'Key', cell: one => one.key},
            {title: 'Action', cell: one => one.action + (one.detail && ': ' + one.detail)},
          ],
          first,
        ),
      )
    : '';
}
