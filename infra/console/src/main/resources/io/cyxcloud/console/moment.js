// Selects the point in time that the pages show: now, or a time within the history window.
import {ago, el, get, moment, time} from './page.js';

const MINUTE = 60_000;
const STEPS = {
  ArrowLeft: -MINUTE,
  ArrowDown: -MINUTE,
  ArrowRight: MINUTE,
  ArrowUp: MINUTE,
  PageDown: -60 * MINUTE,
  PageUp: 60 * MINUTE,
};
const DEBOUNCE_MS = 200;

/** Renders the slider and calls `changed` when the selected time changes. */
export async function slider(bar, changed) {
  const historyWindow = await get('history/window');
  let newest = historyWindow.nowMs;
  let debounceTimer = 0;
  const range = el('input', {
    type: 'range',
    id: 'moment-range',
    min: historyWindow.fromMs,
    max: newest,
    step: 1000,
    title: 't',
  });
  const output = el('output', {for: 'moment-range'});
  const back = el('button', {type: 'button', onclick: () => go(null)}, 'Back to now');
  range.value = newest;

  function show() {
    const text = moment.at ? `${time(moment.at)}, ${ago(moment.at)}` : 'now';
    output.textContent = text;
    range.setAttribute('aria-valuetext', text);
    back.hidden = !moment.at;
    bar.classList.toggle('past', Boolean(moment.at));
  }

  function go(at) {
    if (!at || at >= newest) {
      newest = Date.now();
      range.max = newest;
      range.value = newest;
      moment.at = null;
    } else {
      moment.at = Math.max(historyWindow.fromMs, at);
      range.value = moment.at;
    }
    show();
    clearTimeout(debounceTimer);
    debounceTimer = setTimeout(changed, DEBOUNCE_MS);
  }

  range.addEventListener('input', () => go(Number(range.value)));
  range.addEventListener('keydown', event => {
    const step = STEPS[event.key];
    if (!step) return;
    event.preventDefault();
    go((moment.at || newest) + step);
  });
  bar.replaceChildren(el('label', {for: 'moment-range'}, 'As of'), range, output, back);
  show();
}
