// A table whose rows keep their elements when the data changes, so that focus, selection and scrolling stay.

import {h, div, button} from './dom.js';
import {count} from './format.js';

/// A browser takes seconds to lay out thousands of rows.
export const PAGE_ROWS = 100;

/// @param columns [{name, cell: row => text or element, sort: row => number or text, number: true, wide: true}];
///                `field: 'lag'` is short for `sort: row => row.lag`;
///                without `cell`, a column shows the value of `sort`, through `format` if it has that;
///                `wide` ones are left out on a phone. There, the first column has a line of its own, unless it is a number
/// @param key     row => text that identifies it
/// @param onTurn  called when the user has turned the page or changed the order, so that other rows are `visible`
export class Table {
  constructor({columns, key, empty, label, sortBy = 0, descending = false, onTurn = () => {}}) {
    this.columns = columns.map(column => column.field ? {...column, sort: row => row[column.field]} : column);
    this.key = key;
    this.sortBy = sortBy;
    this.descending = descending;
    this.rows = [];
    this.visible = [];
    this.page = 0;
    this.onTurn = onTurn;
    this.previous = button('Previous', () => this.turnTo(this.page - 1), 'small');
    this.next = button('Next', () => this.turnTo(this.page + 1), 'small');
    this.range = h('span', {role: 'status'});
    this.pager = div('pager', this.previous, this.range, this.next);
    this.elements = new Map();
    this.headers = this.columns.map((column, i) => h('th', {scope: 'col', class: classes(column)},
      column.sort ? button(column.name, () => this.sort(i), 'sort') : column.name));
    this.body = h('tbody');
    this.empty = h('p', {class: 'empty', hidden: true}, empty);
    this.element = h('div', {class: columns[0].number ? 'table' : 'table stacked'},
      h('table', {'aria-label': label, hidden: true}, h('thead', null, h('tr', null, this.headers)), this.body), this.empty);
  }

  sort(column) {
    this.descending = this.sortBy === column ? !this.descending : Boolean(this.columns[column].number);
    this.sortBy = column;
    this.turnTo(0);
  }

  turnTo(page) {
    this.page = page;
    this.update(this.rows);
    this.onTurn();
  }

  selectPage() {
    const last = Math.max(0, Math.ceil(this.rows.length / PAGE_ROWS) - 1);
    this.page = Math.min(this.page, last);
    const first = this.page * PAGE_ROWS;
    this.visible = this.sorted().slice(first, first + PAGE_ROWS);
    this.previous.disabled = this.page === 0;
    this.next.disabled = this.page === last;
    fill(this.range, `${count(first + 1)} to ${count(first + this.visible.length)} of ${count(this.rows.length)}`);
    if (last === 0) this.pager.remove();
    else if (!this.pager.parentNode) this.element.append(this.pager);
  }

  update(rows) {
    this.rows = rows;
    this.headers.forEach((header, i) => {
      if (i === this.sortBy) header.setAttribute('aria-sort', this.descending ? 'descending' : 'ascending');
      else header.removeAttribute('aria-sort');
    });
    this.selectPage();
    const elements = new Map();
    for (const row of this.visible) {
      const key = this.key(row);
      const element = this.elements.get(key) || h('tr', null, this.columns.map(column => h('td', {class: classes(column), 'data-name': column.name})));
      this.columns.forEach((column, i) => fill(element.children[i], cellOf(column, row)));
      elements.set(key, element);
    }
    for (const [key, element] of this.elements) if (!elements.has(key)) element.remove();
    this.elements = elements;
    let previous = null;
    for (const element of elements.values()) {
      const place = previous ? previous.nextSibling : this.body.firstChild;
      if (element !== place) this.body.insertBefore(element, place);
      previous = element;
    }
    this.empty.hidden = rows.length > 0;
    this.element.firstChild.hidden = rows.length === 0;
  }

  sorted() {
    const sort = this.columns[this.sortBy].sort;
    if (!sort) return this.rows;
    const sign = this.descending ? -1 : 1;
    return [...this.rows].sort((a, b) => sign * compare(sort(a), sort(b)));
  }
}

/// The field above a table that filters its rows.
export const searchField = (label, value) => h('input', {type: 'search', placeholder: label, 'aria-label': label, value});
export const matches = (text, search) => text.toLowerCase().includes(search.value.trim().toLowerCase());

function cellOf({cell, sort, format = value => value}, row) {
  return cell ? cell(row) : format(sort(row));
}

function classes(column) {
  return [column.number && 'number', column.wide && 'wide'].filter(Boolean).join(' ') || null;
}

function fill(cell, content) {
  const next = h('td', null, content);
  const isSame = next.childNodes.length === cell.childNodes.length
    && [...next.childNodes].every((node, i) => node.isEqualNode(cell.childNodes[i]));
  if (!isSame) cell.replaceChildren(...next.childNodes);
}

const COLLATOR = new Intl.Collator('en', {numeric: true});

function compare(a, b) {
  if (typeof a === 'string' || typeof b === 'string') return COLLATOR.compare(String(a), String(b));
  return (a ?? -Infinity) < (b ?? -Infinity) ? -1 : (a ?? -Infinity) > (b ?? -Infinity) ? 1 : 0;
}
