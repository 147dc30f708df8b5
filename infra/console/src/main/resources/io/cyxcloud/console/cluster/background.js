// The progress of repair, checkpoints and rebalancing.
import {ago, bytes, can, card, el, get, number, percent, plural, post} from '../page.js';
import {actions, button, heading, lazy, live, pairs, table, toast} from '../ui.js';
import {readStatus} from './status.js';

const REPAIRS_SHOWN = 20;

export function background(container, _parameters, signal) {
  const balance = lazy(async () => rebalancing((await get('rebalance', {}, signal)).balance, balance.reload));
  container.replaceChildren(
    heading('Background work'),
    live(() => readStatus(signal).then(status => [repairCard(status), checkpointCard(status)]), signal),
    card('Rebalancing', balance),
  );
}

function repairCard({repair, redundancy, encoding, atMs}) {
  const complete = redundancy && redundancy.fullyRedundant + redundancy.settling;
  return card(
    'Repair',
    redundancy?.chunks > 0 &&
      el('progress', {max: redundancy.chunks, value: complete, 'aria-label': 'Chunks that need no repair'}),
    pairs([
      [
        'To repair',
        redundancy ? `${number(redundancy.chunks - complete)} of ${plural(redundancy.chunks, 'chunk')}` : 'unknown',
      ],
      ['In flight', number(repair.inFlight)],
      [
        'Last minute',
        `${plural(repair.rebuiltInMinute, 'shard')} rebuilt, ${plural(repair.failedInMinute, 'attempt')} failed`,
      ],
      encoding?.bytesLeft && ['To re-encode', bytes(encoding.bytesLeft)],
    ]),
    repair.inFlight > 0 &&
      table(
        'Repairs in flight',
        [
          {title: 'Chunk', cell: one => el('span', {class: 'mono'}, `${one.stream.slice(0, 8)}/${one.chunk}`)},
          {title: 'Shards', cell: one => one.targets.map(target => `${target.shard} to ${target.disk}`).join(', ')},
          {title: 'Reason', cell: one => one.reason},
          {title: 'Attempt', cell: one => number(one.attempt)},
          {title: 'Since', cell: one => ago(one.atMs, atMs)},
        ],
        repair.commands.slice(0, REPAIRS_SHOWN),
      ),
  );
}

function checkpointCard({log, atMs}) {
  const request = () => post('log/checkpoint').then(() => toast('A checkpoint was requested.'));
  return card(
    'Checkpoints',
    log.failure && el('p', {class: 'reason'}, log.failure),
    pairs([
      ['Activity', log.activity || 'idle'],
      [
        'Newest checkpoint',
        log.checkpointMs
          ? `number ${log.checkpoint}, ${bytes(log.checkpointBytes)}, ${ago(log.checkpointMs, atMs)}`
          : 'none yet',
      ],
      ['Recovery point', log.recoveryPointMs ? ago(log.recoveryPointMs, atMs) : 'not confirmed yet'],
      ['Log size', `${bytes(log.bytes)} of ${bytes(log.bytesMax)}`],
    ]),
    actions(can('requestCheckpoint') && button('Write a checkpoint', request)),
  );
}

const rebalancing = ({paused, skew, budgetShare}, reload) => [
  pairs([
    ['State', paused ? 'paused' : 'active'],
    ['Largest difference from the average use', percent(skew)],
    ['Share of the bandwidth budget', percent(budgetShare)],
  ]),
  actions(
    can('pauseRebalance') &&
      button(paused ? 'Resume rebalancing' : 'Pause rebalancing', () =>
        post(paused ? 'rebalance/resume' : 'rebalance/pause').then(reload),
      ),
  ),
];
