/** As text: a program that evaluates the code in its env, and a client that retries until it responds. */

export const exitingPrograms = {
  'app.cjs': `const fs = require('node:fs');
    const lock = __dirname + '/app.pid';
    const serve = () => require('node:http').createServer((_, response) => response.end()).listen(80);
    const later = (run) => setTimeout(run, 5);
    eval(process.env.CODE);`,
  'user.mjs': `export const one = () => 1;
    export const insist = () => fetch('http://app').then(
      ({ status }) => status,
      () => new Promise((resolve) => setTimeout(resolve, 900)).then(insist),
    );`,
};
