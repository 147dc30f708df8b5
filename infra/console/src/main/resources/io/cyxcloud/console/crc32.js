// CRC32 for S3's checksum headers. crypto.subtle is no alternative: browsers omit it on plain-HTTP hosts.

const TABLE = Int32Array.from({length: 256}, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? 0xedb88320 ^ (crc >>> 1) : crc >>> 1;
  return crc;
});
const SLICE_BYTES = 2 << 20;

function update(start, data) {
  let crc = start;
  for (let i = 0; i < data.length; i++) crc = TABLE[(crc ^ data[i]) & 0xff] ^ (crc >>> 8);
  return crc;
}

/** Returns the value of x-amz-checksum-crc32 for a Blob. Reads it in slices, so that the page stays responsive. */
export async function crc32(blob, signal) {
  let crc = -1;
  for (let offset = 0; offset < blob.size; offset += SLICE_BYTES) {
    signal?.throwIfAborted();
    crc = update(crc, new Uint8Array(await blob.slice(offset, offset + SLICE_BYTES).arrayBuffer()));
  }
  return btoa(String.fromCharCode(...[24, 16, 8, 0].map(shift => (~crc >>> shift) & 0xff)));
}
