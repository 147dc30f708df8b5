// Turns dropped or picked files and directories into a list of {path, file}. A path is relative and has no leading slash.

/** The most files that the upload queue holds. */
export const FILES_MAX = 100_000;

export const tooManyFiles = () =>
  new Error(
    `The console uploads at most ${FILES_MAX.toLocaleString('en-US')} files at once. Upload fewer, or use an S3 client.`,
  );

/** Returns the files of an input element. A directory picker does not report empty directories. */
export const pickedFiles = input => [...input.files].map(file => ({path: file.webkitRelativePath || file.name, file}));

/** Returns the files of a drop. Call it in the event handler: the browser empties the DataTransfer afterwards. */
export async function droppedFiles(transfer) {
  const roots = [...transfer.items]
    .filter(item => item.kind === 'file')
    .map(item => ({entry: item.webkitGetAsEntry(), file: item.getAsFile()}));
  const found = [];
  for (const {entry, file} of roots) {
    if (entry?.isDirectory) await collect(entry, '', found);
    else if (file) found.push({path: file.name, file});
  }
  return found;
}

async function collect(entry, parent, found) {
  if (found.length >= FILES_MAX) throw tooManyFiles();
  const path = parent + entry.name;
  const read = start =>
    new Promise(start).catch(failure => {
      throw new Error(`Cannot read ${path}, so nothing was uploaded: ${failure.message}`);
    });
  if (entry.isFile) {
    found.push({path, file: await read((resolve, reject) => entry.file(resolve, reject))});
    return;
  }
  const reader = entry.createReader();
  const countBefore = found.length;
  for (;;) {
    // Chromium returns 100 entries per call.
    const entries = await read((resolve, reject) => reader.readEntries(resolve, reject));
    if (!entries.length) break;
    for (const inner of entries) await collect(inner, path + '/', found);
  }
  if (found.length === countBefore) found.push({path: path + '/', file: new Blob()});
}
