import { DataSource, EntitySchema } from 'typeorm';

export const Account = new EntitySchema<{ name: string; passwordHash: string; balance: number }>({
  name: 'account',
  columns: {
    name: { type: 'text', primary: true },
    passwordHash: { type: 'text' },
    balance: { type: 'int' },
  },
});

export const Payout = new EntitySchema<{ id: number; name: string; amount: number }>({
  name: 'payout',
  columns: {
    id: { type: 'int', primary: true, generated: true },
    name: { type: 'text' },
    amount: { type: 'int' },
  },
});

export const database = new DataSource({
  type: 'postgres',
  url: process.env.DATABASE_URL,
  entities: [Account, Payout],
});
