/** The options in a connection URL of Prisma. Names and defaults are those of `PostgresUrl` in its crate quaint. */
import { unsupported } from '../incarnation.ts';

/** Times are in seconds, and 0 is no limit. The size of the pool is Prisma's default on four cores. */
const defaults = {
  connection_limit: 9,
  connect_timeout: 5,
  pool_timeout: 10,
  max_connection_lifetime: 0,
  max_idle_connection_lifetime: 300,
};

const textOptions = ['schema', 'options', 'application_name'];

/** No certificate is checked in the simulation, and the adapter keeps no prepared statements. */
const withoutEffect =
  /^(ssl(mode|accept|cert|rootcert)|channel_binding|pgbouncer|statement_cache_size)$/;

/** The schema, and the settings of `pg` that mean the same as the URL. */
export function parseUrl(text: string) {
  const url = new URL(text);
  const given = Object.fromEntries(url.searchParams);
  const limits = { ...defaults };
  for (const [name, value] of Object.entries(given))
    if (Object.hasOwn(defaults, name) && /^\d+$/.test(value))
      limits[name as keyof typeof defaults] = Number(value);
    else if (!textOptions.includes(name) && !withoutEffect.test(name))
      throw unsupported(
        `the option ${name}=${name.endsWith('password') ? '***' : value} in the URL of Prisma (leave it out)`,
      );
  const { schema, options, application_name } = given;
  const searchPath = schema && `-c search_path="${schema.replaceAll(/[ \\]/g, '\\$&')}"`;
  url.search = '';
  return {
    schema: schema ?? 'public',
    host: url.host,
    connection: {
      connectionString: url.href,
      connectionTimeoutMillis: 1000 * limits.connect_timeout,
      options: [options, searchPath].filter(Boolean).join(' '),
      application_name,
    },
    pool: {
      max: limits.connection_limit || Infinity,
      connectionTimeoutMillis: 1000 * limits.pool_timeout,
      idleTimeoutMillis: 1000 * limits.max_idle_connection_lifetime,
      maxLifetimeSeconds: limits.max_connection_lifetime,
    },
  };
}
