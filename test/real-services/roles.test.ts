/** The role of a message does not depend on the names of the user's routes and keys. */
import { expect, test } from 'vitest';
import { classifyData } from '../../src/real-services/node/roles.ts';
import { labelOf } from '../../src/real-services/program/labels.ts';

const sent = (data: string, isToDatabase = false) =>
  classifyData(labelOf(data, isToDatabase), data);

test.each(['payment', 'session', 'cancel-session', 'commit'])(
  '%s is a route or key like any other',
  (name) => {
    const command = (verb: string) => `*2\r\n$3\r\n${verb}\r\n$${name.length}\r\n${name}\r\n`;
    const requests = [
      `POST /${name} HTTP/1.1\r\n`,
      command('del'),
      `GET /${name} HTTP/1.1\r\n`,
      command('get'),
    ];
    expect(requests.map((data) => sent(data))).toMatchObject(
      [true, true, false, false].map((isWrite) => ({ role: 'request', isWrite })),
    );
  },
);

test('a result is a response, and so no write', () => {
  expect([
    classifyData('SQL result', 'C'),
    classifyData('Redis reply', '+OK'),
    sent('HTTP/1.1 200 OK'),
  ]).toEqual(Array(3).fill({ role: 'response' }));
});

test('statements are told apart by their text, without its literals', () => {
  const [one, two, commit] = ["update t set a = 'x'", 'update t set a = 2', 'COMMIT'].map((text) =>
    sent(`Q\0\0\0\x20${text}\0`, true),
  );
  expect(one).toEqual(two);
  expect([one, commit]).toMatchObject([{ isWrite: true, isCommit: false }, { isCommit: true }]);
});
