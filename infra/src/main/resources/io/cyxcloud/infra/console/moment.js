// Selects the point in time that the pages show: now, or a time within the history window.
import {ago, ask, el, moment, time} from './page.js';

const MINUTE = 60_000;
const STEPS = {ArrowLeft: -MINUTE, ArrowDown: -MINUTE, ArrowRight: MINUTE, ArrowUp: MINUTE, PageDown: -60 * MINUTE, PageUp: 60 * MINUTE};
const SETTLE_MS = 200;

/** Renders the slider and calls `changed` when the selected time changes. */
export async function slider(bar, changed) {
  const kept = await ask('history');
  let newest = kept.nowMs;
  let settling = 0;
  const range = el('input', {type: 'range', id: 'moment-range', min: kept.fromMs, max: newest, step: 1000, title: 't'});
  const said = el('output', {for: 'moment-range'});
  const back = el('button', {type: 'button', onclick: () => go(null)}, 'Back to now');
  range.value = newest;

  function show() {
    const words = moment.at ? `${time(moment.at)}, ${ago(moment.at)}` : 'now';
    said.textContent = words;
    range.setAttribute('aria-valuetext', words);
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
      moment.at = Math.max(kept.fromMs, at);
      range.value = moment.at;
    }
    show();
    clearTimeout(settling);
    settling = setTimeout(changed, SETTLE_MS);
  }

  range.addEventListener('input', () => go(Number(range.value)));
  range.addEventListener('keydown', event => {
    const step = STEPS[event.key];
    if (!step) return;
    event.preventDefault();
    go((moment.at || newest) + step);
  });
  bar.replaceChildren(el('label', {for: 'moment-range'}, 'As of'), range, said, back);
  show();
}
