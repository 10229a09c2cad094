/** A client that reads files in many ways, and loads one package only after a fault. */

export const reader = {
  '.git': '',
  'node_modules/fee/package.json': '{ "main": "a.js" }',
  'node_modules/fee/a.js': "require('rate'); try { require('optional'); } catch {}",
  'node_modules/rate/index.js': '',
  'node_modules/retry/index.js': '',
  'limits-1.json': '1',
  'mail.html': '',
  'rules/a.rule': '',
  'bank.cjs': "require('http').createServer((_, response) => response.end()).listen(80);",
  'user.cjs': `const fs = require('fs');
      require('fee');
      require('./limits-' + 1);
      fs.readFileSync(__dirname + '/mail.html', 'utf8');
      fs.readdirSync(__dirname + '/rules');
      fs.existsSync(__dirname + '/closed');
      exports.pay = () => fetch('http://bank').then(() => 1, () => import('retry'));`,
  'system.mjs': `import { client, defineRealServices, program } from 'counterpoint/real-services';
      const file = (name) => new URL(name + '.cjs', import.meta.url);
      const nodes = { bank: program(file('bank')), user: client(file('user'), { operations: [{ type: 'pay' }] }) };
      export const system = defineRealServices({ name: 'reads', nodes });`,
};
