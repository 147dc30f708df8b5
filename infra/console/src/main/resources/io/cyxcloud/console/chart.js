// Time charts, drawn by uPlot.
import uPlot from './vendor/uplot/dist/uPlot.esm.js';
import {el, time} from './page.js';
import {styleSheet} from './ui.js';

await styleSheet('vendor/uplot/dist/uPlot.min.css');

const color = name => () => getComputedStyle(document.documentElement).getPropertyValue('--' + name);
const DAY_MS = 86_400_000;

function timeLabels(_plot, times, _axis, _space, stepMs) {
  const [start, end] =
    stepMs >= DAY_MS
      ? [0, 10]
      : stepMs >= DAY_MS / 4
        ? [5, 16]
        : stepMs >= 60_000
          ? [11, 16]
          : [11, stepMs >= 1000 ? 19 : 23];
  return times.map(ms => new Date(ms).toISOString().slice(start, end).replace('T', ' '));
}

/**
 * Returns a chart element. Its method `draw` takes the times in Unix ms, and an array of values for each series.
 * A series is `{label, color, dashed, bars}`, where `color` names a CSS variable and `bars` is -1 or 1 for the side.
 * With `onSelect`, dragging selects two times, and the method `mark` highlights them.
 */
export function chart({title, series, format, height = 170, onSelect}, signal) {
  const area = el('div', {class: 'chart', role: 'img', 'aria-label': title});
  const axis = {stroke: color('quiet'), grid: {stroke: color('line'), width: 1}, ticks: {show: false}};
  let marked;
  const showMark = () => {
    const [left, right] = (marked ?? []).map(ms =>
      Math.min(plot.over.clientWidth, Math.max(0, plot.valToPos(ms, 'x'))),
    );
    if (marked) plot.setSelect({left, width: Math.max(2, right - left), top: 0, height: plot.over.clientHeight}, false);
  };
  const selected = ({select}) =>
    select.width > 0
      ? onSelect(...[select.left, select.left + select.width].map(x => Math.round(plot.posToVal(x, 'x'))))
      : showMark();
  const plot = new uPlot(
    {
      width: 300,
      height,
      ms: 1,
      tzDate: ms => uPlot.tzDate(new Date(ms), 'UTC'),
      cursor: {y: false, drag: {x: Boolean(onSelect), setScale: false}},
      scales: {y: {range: (_, _least, most) => [0, Math.max(1, most * 1.1)]}},
      axes: [
        {...axis, space: 100, size: 30, values: timeLabels},
        {...axis, size: 72, values: (_, values) => values.map(format)},
      ],
      series: [
        {label: 'Time', value: (_, ms) => (ms === null ? 'UTC' : time(ms))},
        ...series.map(one => ({
          label: one.label,
          stroke: color(one.color ?? 'accent'),
          width: 2,
          points: {show: false},
          value: (_, value) => (value === null ? '' : format(value)),
          ...(one.dashed && {dash: [6, 6]}),
          ...(one.bars && {width: 0, fill: color(one.color), paths: uPlot.paths.bars({align: one.bars, size: [0.45]})}),
        })),
      ],
      hooks: onSelect ? {setSelect: [selected], draw: [showMark]} : {},
    },
    null,
    area,
  );
  const redraw = () => plot.setSize({width: area.clientWidth, height});
  const observers = [new ResizeObserver(redraw), new MutationObserver(redraw)];
  observers[0].observe(area);
  observers[1].observe(document.documentElement, {attributeFilter: ['data-theme']});
  signal.addEventListener('abort', () => {
    observers.forEach(observer => observer.disconnect());
    plot.destroy();
  });
  return Object.assign(el('div', {}, el('h3', {}, title), area), {
    draw: (...data) => plot.setData(data),
    mark(...times) {
      marked = times;
      showMark();
    },
  });
}

/** Formats counts, and leaves the fractions of an axis unlabelled. */
export const wholeNumber = value => (Number.isInteger(value) ? value.toLocaleString('en-US') : '');
