/** A server that sends the end of a body long after the headers, and its client. */
export const lateBody = {
  'server.mjs': `import http from 'node:http';
    http.createServer((_, response) => {
      response.write('first ');
      setTimeout(() => response.end('last'), 100);
    }).listen(80);`,
  'user.mjs': "export const read = async () => (await fetch('http://server')).text();",
};
