process.removeAllListeners('warning');
const { Database, DatabaseSync, Statement, constants } = require('node:sqlite');

const attempt = (action) => {
  try {
    console.log(action());
  } catch ({ code, errcode, errstr, message }) {
    console.log(code, errcode, errstr, message);
  }
};
let db = new DatabaseSync('a.db');
db.exec('create table t (id integer primary key, name text unique, data blob, owner references t)');
const insert = db.prepare('insert into t (name, data) values (:name, ?)');
attempt(() => insert.run({ name: 'anna' }, Buffer.from('x')));
attempt(() => insert.run({ ':name': 'ben' }));
attempt(() => insert.run({ name: 'anna' }));
attempt(() => insert.run({ other: 1 }));
attempt(() => insert.run({ name: undefined }));
attempt(() => db.exec('insert into t (owner) values (9)'));
attempt(() => db.prepare('selec'));
db.exec("begin; delete from t where name = 'ben'");
attempt(() => db.isTransaction);
db.close();
attempt(() => db.exec('select 1'));

db = new Database('a.db');
db.function('twice', (n) => 2 * n);
const all = db.prepare('select name, data, twice(id) as n from t order by id');
attempt(() => all.all());
attempt(() => [...db.prepare('select id from t where id > ?').iterate(1)]);
attempt(() => db.prepare('select id from t where id = 3').get());
const large = db.prepare('select 9007199254740993 as n, typeof(?) as kind');
attempt(() => large.get(1));
large.setReadBigInts(true);
attempt(() => large.get(1));
const now = db.prepare("select unixepoch('now') as s, ? as bytes");
attempt(() => [now instanceof Statement, Math.abs(now.get().s - Date.now() / 1000) < 5, constants.SQLITE_DENY]);
attempt(() => now.get(new ArrayBuffer(2)).bytes);
now.close();
attempt(() => now.get());
attempt(() => now.close());
db.close();
attempt(() => large.get(1));
