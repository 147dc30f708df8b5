// Decorative icons for buckets, directories and types of files.

const SHEET = 'M5 2.5h9l5 5v14H5zM14 2.5v5h5';
const FRAME = 'M3 4.5h18v15H3z';

/** Each kind has a path on a grid of 24 units, and its file name extensions. */
const KINDS = {
  bucket: ['M4 6c0-4 16-4 16 0s-16 4-16 0l2 13c.5 3 11.5 3 12 0l2-13'],
  directory: ['M2.5 5h7l2 3h10v11.5h-19z'],
  file: [SHEET],
  text: [SHEET + 'M8.5 12.5h7M8.5 16.5h7', 'txt md log rst rtf doc docx odt ppt pptx odp'],
  pdf: [SHEET + 'M10 18v-7h2.5a2 2 0 0 1 0 4H10', 'pdf'],
  code: [
    SHEET + 'M10 12l-2 2.5 2 2.5M14 12l2 2.5-2 2.5',
    'json jsonl xml yaml yml toml ini conf html css js ts py java go rs c h sh sql',
  ],
  table: [FRAME + 'M3 9.5h18M3 14.5h18M9 4.5v15', 'csv tsv xls xlsx ods parquet orc avro db sqlite'],
  image: [FRAME + 'M3 17l6-6 5 5 2-2 5 4M16 9h.5', 'png jpg jpeg gif webp avif svg bmp tif tiff heic ico'],
  video: [FRAME + 'M10 9v6l5-3z', 'mp4 webm mkv mov avi'],
  audio: ['M4 10v4M8 6v12M12 3v18M16 8v8M20 11v2', 'mp3 wav flac ogg opus m4a aac'],
  archive: ['M3 4h18v5H3zM5 9v11h14V9M10 13h4', 'zip tar gz tgz bz2 xz zst 7z rar jar iso'],
};

export function icon(kind) {
  const [svg, path] = ['svg', 'path'].map(tag => document.createElementNS('http://www.w3.org/2000/svg', tag));
  path.setAttribute('d', KINDS[kind][0]);
  for (const pair of Object.entries({viewBox: '0 0 24 24', class: 'icon', 'data-kind': kind, 'aria-hidden': true}))
    svg.setAttribute(...pair);
  svg.append(path);
  return svg;
}

/** A listing has no content types, so the extension decides. */
export function fileIcon(name) {
  const extension = name.toLowerCase().match(/\.(\w+)$/)?.[1];
  return icon(Object.keys(KINDS).find(kind => KINDS[kind][1]?.split(' ').includes(extension)) ?? 'file');
}
