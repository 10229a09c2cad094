import { randomUUID } from 'node:crypto';
import { compare } from 'bcrypt';
import express from 'express';
import { Account, database, Payout } from './database.ts';

const app = express().use(express.json());
const sessions = new Map<string, string>();

app.post('/login', async ({ body }, response) => {
  const account = await database.manager.findOneBy(Account, { name: String(body.name) });
  if (!account || !(await compare(body.password, account.passwordHash)))
    return response.sendStatus(401);
  const token = randomUUID();
  sessions.set(`Bearer ${token}`, account.name);
  response.json({ token });
});

app.post('/payouts', async ({ headers, body: { amount } }, response) => {
  const name = sessions.get(headers.authorization ?? '');
  if (!name) return response.sendStatus(401);
  const isPaid = await database.transaction(async (manager) => {
    const { balance } = await manager.findOneOrFail(Account, {
      select: { balance: true },
      where: { name },
    });
    if (!(amount > 0 && amount <= balance)) return false;
    await manager.decrement(Account, { name }, 'balance', amount);
    await manager.insert(Payout, { name, amount });
    return true;
  });
  response.status(isPaid ? 201 : 409).end();
});

database.initialize().then(() => app.listen(3000));
