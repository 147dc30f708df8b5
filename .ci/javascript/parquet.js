// Writes or reads a Parquet file with DuckDB. Usage: node parquet.js write|read FILE
import assert from 'node:assert/strict';
import {DuckDBInstance} from '@duckdb/node-api';

const [action, file] = process.argv.slice(2);
const rows = process.env.CYX_LONG ? 2_000_000 : 300_000; // A row group has 122,880.
const connection = await (await DuckDBInstance.create()).connect();

if (action === 'write') {
  await connection.run(
    `copy (select i, i % 7 as day, md5(i::varchar) as name from range(${rows}) t(i))` +
      ` to '${file}' (format parquet)`,
  );
} else {
  const first = async query => (await connection.runAndReadAll(query)).getRowsJson()[0];
  assert.deepEqual(await first(`select count(*), sum(i) from '${file}'`), [`${rows}`, `${(rows * (rows - 1)) / 2}`]);
  // A point query reads only a small part of one row group.
  assert.deepEqual(await first(`select md5(i::varchar) = name from '${file}' where i = 234567`), [true]);
}
