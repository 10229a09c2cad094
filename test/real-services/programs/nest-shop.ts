/** A shop on NestJS and TypeORM, as text: its decorators need other compiler options than this repository has. */

export const nestShop = {
  'tsconfig.json': JSON.stringify({
    compilerOptions: {
      module: 'commonjs',
      target: 'es2021',
      experimentalDecorators: true,
      emitDecoratorMetadata: true,
      outDir: 'dist',
      paths: { '@/*': ['./src/*'] },
    },
  }),
  'src/status.ts': "export enum Status { paid = 'paid' }",
  'src/item.entity.ts': `import { Column, Entity, OneToMany, PrimaryColumn } from 'typeorm';
    import { Sale } from './sale.entity';

    @Entity()
    export class Item {
      @PrimaryColumn() name: string;
      @Column() free: number;
      @OneToMany(() => Sale, (sale) => sale.item) sales: Sale[];
    }`,
  'src/sale.entity.ts': `import { Column, Entity, ManyToOne, PrimaryGeneratedColumn } from 'typeorm';
    import { Item } from './item.entity';
    import { Status } from '@/status';

    @Entity()
    export class Sale {
      @PrimaryGeneratedColumn() id: number;
      @Column() status: Status;
      @ManyToOne(() => Item, (item) => item.sales) item: Item;
    }`,
  'src/sales.ts': `import { Controller, Injectable, Param, Post } from '@nestjs/common';
    import { DataSource } from 'typeorm';
    import { Item } from '@/item.entity';
    import { Sale } from '@/sale.entity';
    import { Status } from '@/status';

    @Injectable()
    export class Sales {
      constructor(private readonly database: DataSource) {}

      sell(name: string) {
        return this.database.transaction(async (manager) => {
          const lock = process.env.LOCKS === 'true' ? { mode: 'pessimistic_write' as const } : undefined;
          const item = await manager.findOneOrFail(Item, { where: { name }, lock });
          if (item.free === 0) return 'sold out';
          await manager.update(Item, name, { free: item.free - 1 });
          await manager.insert(Sale, { item, status: Status.paid });
          return 'sold';
        });
      }
    }

    @Controller('sales')
    export class SalesController {
      constructor(private readonly sales: Sales) {}

      @Post(':name')
      sell(@Param('name') name: string) {
        return this.sales.sell(name);
      }
    }`,
  'src/main.ts': `import { Module } from '@nestjs/common';
    import { NestFactory } from '@nestjs/core';
    import { TypeOrmModule } from '@nestjs/typeorm';
    import { Sales, SalesController } from './sales';

    const database = TypeOrmModule.forRoot({
      type: 'postgres',
      url: 'postgres://shop@db/shop',
      ssl: true,
      entities: [__dirname + '/*.entity.{ts,js}'],
      retryDelay: 200,
      retryAttempts: 100,
    });

    @Module({ imports: [database], controllers: [SalesController], providers: [Sales] })
    class Shop {}

    NestFactory.create(Shop).then((app) => app.listen(3000));`,
  'user.mjs': `export async function buy(name) {
      const response = await fetch('http://shop:3000/sales/' + name, { method: 'POST', signal: AbortSignal.timeout(2000) });
      if (!response.ok) throw new Error(await response.text());
      return response.text();
    }`,
  'system.mjs': `import { client, defineRealServices, postgres, program } from 'counterpoint/real-services';

    const buy = { type: 'buy', input: 'book' };
    export const system = defineRealServices({
      name: 'nest-shop',
      parameters: { locks: true },
      nodes: ({ locks }) => ({
        user: client(new URL('./user.mjs', import.meta.url), { operations: [buy, buy, buy] }),
        shop: program(new URL('./src/main.ts', import.meta.url), { env: { LOCKS: locks } }),
        db: postgres(\`create table item (name text primary key, free int);
          create table sale (id serial, status text, "itemName" text);
          insert into item values ('book', 1)\`),
      }),
      invariants: { 'never oversold': 'select from sale having count(*) > 1' },
    });`,
};
