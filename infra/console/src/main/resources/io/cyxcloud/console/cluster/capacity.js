// Disk use, its forecast, and the storage classes.
import {chart} from '../chart.js';
import {bytes, can, card, el, get, plural, post, time} from '../page.js';
import {button, confirm, empty, field, figure, heading, input, toast} from '../ui.js';
import {fullness} from './map.js';

const DAY_MS = 86_400_000;
const WARNING_DAYS = 30;

export async function capacity(container, _parameters, signal) {
  const [forecast, classes] = await Promise.all([get('status/forecast', {}, signal), get('classes', {}, signal)]);
  const {samples, freeBytes, growthBytesPerDay: growth = null, daysLeft = null} = forecast;
  const {usedBytes} = samples.at(-1);
  container.replaceChildren(
    heading('Capacity', can('trimHistory') && button('Trim the history', trim, {class: 'danger'})),
    el(
      'div',
      {class: 'figures'},
      figure('Used', bytes(usedBytes), 'with parity and history', fullness(usedBytes / (usedBytes + freeBytes))),
      figure('Free', bytes(freeBytes)),
      figure('Growth per day', growth === null ? 'unknown' : (growth < 0 ? '−' : '') + bytes(Math.abs(growth))),
      daysLeft === null
        ? figure('Full in', growth === null ? 'unknown' : 'not growing')
        : figure('Full in', plural(daysLeft, 'day'), 'at this rate', daysLeft < WARNING_DAYS ? 'warn' : ''),
    ),
    card(
      'Forecast',
      growth === null
        ? empty('The cluster is too new for a forecast. Check again tomorrow.')
        : forecastChart(forecast, signal),
    ),
    card('Storage classes', el('pre', {tabindex: 0, role: 'region', 'aria-label': 'Storage classes'}, classes.report)),
  );
}

/** Extends the samples by as long as they span. */
function forecastChart({samples, growthBytesPerDay}, signal) {
  const last = samples.at(-1);
  const spanMs = last.atMs - samples[0].atMs;
  const element = chart(
    {
      title: 'Used space',
      height: 260,
      format: value => bytes(Math.round(value)),
      series: [{label: 'used'}, {label: 'forecast', color: 'second', dashed: true}],
    },
    signal,
  );
  element.draw(
    [...samples.map(one => one.atMs), last.atMs + spanMs],
    [...samples.map(one => one.usedBytes), null],
    [
      ...samples.map(one => (one === last ? one.usedBytes : null)),
      Math.max(0, last.usedBytes + (growthBytesPerDay * spanMs) / DAY_MS),
    ],
  );
  return element;
}

async function trim() {
  const kept = await confirm({
    title: 'Trim the history of all buckets?',
    action: 'Trim',
    typed: 'trim',
    submit: ({keep}) => post('history/trim', {keep}),
    text: [
      el('p', {}, 'This frees the space of deleted and overwritten objects. They can never be restored.'),
      field('History to keep', input('keep', {required: true, value: '1d'}), 'For example 0s, 30m or 1d.'),
    ],
  });
  if (kept) toast(`The history now starts at ${time(kept.fromMs)}.`);
}
