/** A shop on Prisma that sells its last item, and probes of the client. `db.mjs` exports `connect`. */

export const prismaShop = {
  'app.mjs': `import { createServer } from 'node:http';
    import { connect } from './db.mjs';
    const prisma = connect();
    async function buy(tx) {
      if ((await tx.item.findUnique({ where: { id: 1 } })).stock < 1) return 409;
      await tx.item.update({ where: { id: 1 }, data: { stock: { decrement: 1 } } });
      return 201;
    }
    createServer(async (_, response) =>
      response.writeHead(await prisma.$transaction(buy, { isolationLevel: process.env.LEVEL }).catch(() => 503)).end(),
    ).listen(80);`,
  'buyer.mjs': `export const buy = async () => (await fetch('http://api', { method: 'POST' })).status;`,
  'probes.mjs': `import { setTimeout as sleep } from 'node:timers/promises';
    import { connect, PrismaClient } from './db.mjs';
    const codeOf = (work) => work.then(() => 'ok', (error) => error.name.slice(12) + ' ' + (error.code ?? error.errorCode));
    export async function stock() {
      const prisma = connect().$extends({});
      await prisma.$connect();
      const { stock } = await prisma.item.findFirst();
      await prisma.$disconnect();
      return [stock, (await prisma.$queryRaw\`select stock from item\`)[0].stock];
    }
    export async function override() {
      class Service extends PrismaClient {}
      return (await new Service({ datasources: { db: { url: 'postgresql://u@db/x?schema=other' } } }).item.findFirst()).stock;
    }
    export async function starve() {
      const [prisma, began] = [connect(), Date.now()];
      return [await codeOf(prisma.$transaction(() => prisma.item.count())), Math.round((Date.now() - began) / 1000)];
    }
    export async function queue() {
      const [prisma, served] = [connect(), []];
      await Promise.all([1, 2, 3, 4].map((turn) => prisma.item.count().then(() => served.push(turn))));
      return [served, await prisma.$transaction(() => prisma.item.count()).catch((error) => error.meta)];
    }
    export async function errors() {
      const prisma = connect();
      return [
        await codeOf(prisma.item.create({ data: { id: 1, stock: 5 } })),
        await codeOf(prisma.$transaction(async (tx) => { await sleep(6000); await tx.item.count(); })),
        await prisma.$transaction((tx) => tx.item.create({ data: { id: 2, stock: 1 } })).catch(() => 'no commit'),
        await prisma.item.count(),
      ];
    }
    export async function types() {
      const prisma = connect().$extends({});
      const typeOf = (value) => prisma.$queryRaw\`select pg_typeof(\${value})::text as type -- of any value\`.then(([row]) => row.type);
      const values = [1, 2n, 1.5, 'a', true, new Date(0), Buffer.from('a'), { a: 1 }, [1], ['a'], [new Date(0)]];
      return (await Promise.all(values.map(typeOf))).join().replaceAll(' with time zone', 'tz');
    }
    export async function raw() {
      const prisma = connect();
      const [, [row]] = await prisma.$transaction([
        prisma.$executeRaw\`set local time zone 'Asia/Tokyo'\`,
        prisma.$queryRaw\`select extract(epoch from \${new Date(5000)})::int as s, (id * \${1.5})::float as n, id = \${null} as u, id = any(\${[]}) as e from item\`,
      ]);
      return [row, await prisma.$transaction((tx) => tx.$executeRawUnsafe('delete from item where id = $1', '1')).catch((error) => error.meta.code)];
    }
    export async function target() {
      const prisma = connect();
      await prisma.$executeRaw\`alter table item add "shelfId" int default 1\`;
      await prisma.$executeRaw\`create unique index on item ("shelfId", abs(stock))\`;
      return prisma.item.create({ data: { id: 2, stock: -1 } }).catch((error) => error.meta.target);
    }
    export async function outage() {
      const prisma = connect();
      const codes = [
        await codeOf(prisma.$transaction(async (tx) => { await sleep(1500); await tx.item.count(); })),
        await codeOf(prisma.item.count()),
        await codeOf(connect().$connect()),
        await connect().item.count().catch((error) => error.name),
        await codeOf(prisma.$connect()),
        await codeOf(prisma.$transaction((tx) => tx.item.count())),
      ];
      await sleep(5000);
      return [...codes, await prisma.item.count()];
    }`,
};

export const prismaTables = `create table item (id int primary key, stock int not null unique deferrable initially deferred);
  insert into item values (1, 1); create schema other; create table other.item as select 1 as id, 7 as stock`;
