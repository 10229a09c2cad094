/** Reads one row of the query in the variable SQL in each second, from a portal that stays open. */
import pg from 'pg';

const db = new pg.Client('postgres://postgres@db/app');
await db.connect();

function readRow(connection) {
  connection.execute({ rows: 1 });
  connection.flush();
}

db.query({
  submit(connection) {
    connection.parse({ text: process.env.SQL });
    connection.bind();
    readRow(connection);
  },
  handleDataRow() {},
  handlePortalSuspended: (connection) => setTimeout(readRow, 1000, connection),
});
