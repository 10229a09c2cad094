/** A set-up program that leaves a key. */
import { Redis } from 'ioredis';

const redis = new Redis({ host: 'cache' });
await redis.set('seeded', 7, 'EX', 60);
await redis.quit();
