import Datastore from '@seald-io/nedb';

export async function start({ directory }) {
  const db = new Datastore({ filename: `${directory}/file` });
  return {
    read: async () => (await db.loadDatabaseAsync(), (await db.findOneAsync({ _id: 'one' }))?.data),
    write: (data) => db.updateAsync({ _id: 'one' }, { _id: 'one', data }, { upsert: true }),
  };
}
