// The card that shows where the shards of an object are.
import {bytes, card, el, get, number, plural} from '../page.js';
import {button, ifAllowed} from '../ui.js';

function shardMap(chunk) {
  const cells = [];
  for (let index = 0; index < chunk.shardCount; index++) {
    const holders = chunk.shards.filter(shard => shard.index === index);
    const held = holders.filter(shard => shard.acknowledged);
    const kind = chunk.missing.includes(index) ? 'bad' : held.length ? 'good' : 'settling';
    const description =
      `shard ${index}: ` +
      (held.length
        ? 'on ' + held.map(shard => shard.disk).join(', ')
        : kind === 'bad'
          ? 'missing'
          : 'in flight to ' + holders.map(shard => shard.disk).join(', '));
    cells.push(
      el(
        'span',
        {
          class: 'shard ' + kind + (index < chunk.dataShards ? '' : ' parity'),
          role: 'img',
          title: description,
          'aria-label': description,
        },
        el('b', {}, String(index)),
        el('small', {}, (held[0] || holders[0] || {disk: 'nowhere'}).disk),
      ),
    );
  }
  return el(
    'div',
    {class: 'chunk'},
    el(
      'div',
      {class: 'row'},
      el('h3', {}, 'Chunk ' + chunk.index),
      el(
        'span',
        {class: 'quiet-text'},
        `${chunk.scheme}, ${bytes(chunk.lengthBytes)} in shards of ${bytes(chunk.shardSizeBytes)}, ${chunk.available} of ${chunk.shardCount} available`,
      ),
    ),
    el('div', {class: 'shards'}, cells),
  );
}

function layout(body, load) {
  if (!body) return el('p', {}, 'This version no longer exists.');
  if (body.kind === 'inline') {
    return el(
      'p',
      {},
      `Encrypted inline in the log (${number(body.encryptedBytes)} bytes): small objects have no shards.`,
    );
  }
  const legend = summary => el('p', {class: 'quiet-text'}, summary + ' Filled: data; outlined: parity.');
  const chunks = el(
    'div',
    {class: 'chunks', role: 'region', 'aria-label': 'Chunks', tabindex: 0},
    body.chunks.map(shardMap),
  );
  if (body.kind === 'packed') {
    return [
      legend(`In a pack of ${plural(body.entryCount, 'object')}, at offset ${number(body.offsetBytes)}.`),
      chunks,
    ];
  }
  let stream = body.streamIndex;
  let shown = body.chunks.length;
  const advance = () => {
    while (stream < body.streams.length && shown >= body.streams[stream].chunks) {
      stream++;
      shown = 0;
    }
    next.hidden = stream >= body.streams.length;
  };
  const next = button('More chunks', async () => {
    const more = await load({stream, chunk: shown});
    if (shown === 0) chunks.append(el('h3', {class: 'stream'}, `Part ${stream + 1}`));
    chunks.append(...more.chunks.map(shardMap));
    shown += Math.max(1, more.chunks.length);
    advance();
  });
  advance();
  const total = body.streams.reduce((sum, one) => sum + one.chunks, 0);
  return [legend(`${plural(total, 'chunk')} in ${plural(body.streams.length, 'stream')}.`), chunks, next];
}

export function layoutCard({bucket, key, version}, signal) {
  const load = async position => (await get('objects/layout', {bucket, key, version, ...position}, signal)).body;
  return card(
    'Shard locations',
    ifAllowed('the locations', async () => layout(await load({stream: 0, chunk: 0}), load)),
  );
}
