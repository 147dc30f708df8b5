// Previews an object. Stored content is shown only as text, as media, or by the browser's PDF viewer.
import {bytes, card, el} from '../page.js';
import {s3} from '../s3.js';
import {button, empty, lazy} from '../ui.js';
import {contentUrl, visible} from './names.js';

const TEXT_BYTES_MAX = 256 << 10;
const AUTOMATIC_BYTES_MAX = 32 << 20;
const TEXT_TYPE = /^text\/|^application\/(.+\+)?(json|xml)$|^application\/(x-)?(ndjson|javascript|yaml|toml|sh|sql)$/;
const TEXT_NAME = /\.(txt|log|md|csv|tsv|json|jsonl|xml|ya?ml|toml|ini|conf|sql|sh|py|java|go|rs|js|ts|css|html)$/i;
const TYPES_BY_EXTENSION = new Map(
  Object.entries({
    png: 'image/png',
    jpg: 'image/jpeg',
    jpeg: 'image/jpeg',
    gif: 'image/gif',
    webp: 'image/webp',
    avif: 'image/avif',
    svg: 'image/svg+xml',
    pdf: 'application/pdf',
    mp4: 'video/mp4',
    webm: 'video/webm',
    mp3: 'audio/mpeg',
  }),
);

/** Many clients store no type. The extension decides then. */
function typeOf(key, head) {
  const stored = (head.get('content-type') ?? '').split(';')[0].trim().toLowerCase();
  if (stored && !stored.endsWith('/octet-stream')) return stored;
  return TYPES_BY_EXTENSION.get(key.split('.').pop().toLowerCase()) ?? (TEXT_NAME.test(key) ? 'text/plain' : stored);
}

async function textPreview({bucket, key, version}, sizeBytes, signal) {
  const partial = sizeBytes > TEXT_BYTES_MAX;
  const response = await s3('GET', {
    bucket,
    key,
    query: {versionId: version},
    headers: {Range: `bytes=0-${TEXT_BYTES_MAX - 1}`},
    signal,
  });
  // As a stream, the decoder omits a character that the range cuts.
  const content = new TextDecoder().decode(await response.arrayBuffer(), {stream: partial});
  return [
    el('pre', {tabindex: 0, role: 'region', 'aria-label': 'Content'}, content),
    partial &&
      el(
        'p',
        {class: 'quiet-text'},
        `This is the first ${bytes(TEXT_BYTES_MAX)}. Download the object to see all of it.`,
      ),
  ];
}

function content(target, head, signal) {
  const sizeBytes = Number(head.get('content-length'));
  const type = typeOf(target.key, head);
  const src = contentUrl(target, {_preview: 1, 'response-content-type': type});
  const label = 'Preview of ' + visible(target.key);
  const onerror = event => event.target.replaceWith(empty('The browser cannot show this object. Download it instead.'));
  const onRequest = (text, action, create) => {
    const offer = empty(
      text,
      button(action, () => offer.replaceWith(create())),
    );
    return offer;
  };
  const unlessLarge = create =>
    sizeBytes > AUTOMATIC_BYTES_MAX
      ? onRequest(`The preview loads ${bytes(sizeBytes)}.`, 'Load preview', create)
      : create();
  const asText = () => lazy(() => textPreview(target, sizeBytes, signal));
  if (sizeBytes === 0) return empty('This object is empty.');
  if (type.startsWith('image/')) return unlessLarge(() => el('img', {src, alt: label, onerror}));
  if (type === 'application/pdf') return unlessLarge(() => el('iframe', {src, title: label}));
  if (/^(video|audio)\//.test(type))
    return el(type.split('/')[0], {src, controls: true, preload: 'metadata', 'aria-label': label, onerror});
  if (TEXT_TYPE.test(type) && !head.has('content-encoding')) return asText();
  return onRequest('There is no preview for this type. Download the object to open it.', 'Show as text', asText);
}

export const previewCard = (target, head, signal) =>
  card('Preview', el('div', {class: 'object-preview'}, content(target, head, signal)));
