import { hash } from 'bcrypt';
import { Account, database } from './database.ts';

database.initialize().then(async () => {
  await database.synchronize();
  const passwordHash = await hash('secret', 10);
  await database.manager.insert(Account, { name: 'demo', passwordHash, balance: 100 });
  await database.destroy();
});
