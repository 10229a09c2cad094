/** A project, as text: a slow server that accepts one sign-up, its client, and a worker. */

export const signUpPrograms = {
  'api.mjs': `import { execSync } from 'node:child_process'; import http from 'node:http';
    let users = 0;
    const statusOf = async (url) => url === '/spawn' ? execSync('true') : url === '/sign-up' && users++ ? 409 : 200;
    http.createServer(({ url }, response) => setTimeout(async () => response.writeHead(await statusOf(url).catch(() => 503)).end(), 500)).listen(80);`,
  'user.mjs': `export async function visit({ paths, afterMs }) {
      await new Promise((resolve) => setTimeout(resolve, afterMs));
      for (const path of paths) if (!(await fetch('http://api/' + path)).ok) throw new Error(path);
    }`,
  'worker.mjs': "await fetch('http://api/config'); setInterval(() => {}, 60_000);",
};
