import { expect } from 'chai';
import { describe, it } from 'mocha';
import { LINE_MAX, parseNodeLine } from '../../../../pkg/maelstrom/workbench/node-line.ts';
import { expectMentions } from '../../../support/facts.ts';

const PARTS = ['src', 'dest', 'body'];

describe('parseNodeLine', () => {
  for (const line of [
    '{"src":"n1","dest":"c2","body":{"type":"ok","msg_id":1,"in_reply_to":2,"any":[{}]}}',
    '{"id":7,"src":"n1","dest":"c2","body":{"type":"ok"}}',
    '{"id":null,"src":"n1","dest":"c2","body":{"type":"ok","msg_id":null}}',
    '{"src":"n1","dest":"c2","body":{"type":7,"in_reply_to":"2"}}',
    '{"src":"n1","dest":"c2","body":{}}',
  ]) {
    it(`accepts ${line}`, () => {
      const { src, dest, body } = JSON.parse(line);
      const parsed = parseNodeLine(line);
      expect(parsed).to.deep.include({ kind: 'message', message: { src, dest, body } });
    });
  }

  for (const [line, told, quoted = line] of [
    ['hello', ['JSON', 'stderr']],
    // Control characters in a node's output must be escaped before they reach the terminal.
    ['\u001b[2Jboo\0', ['JSON', 'stderr'], String.raw`\x1b[2Jboo\x00`],
    ['{"src":"n1"', ['JSON', 'stderr']],
    ['[1]', PARTS],
    ['{"src":"n1","dest":"c2","body":{"type":"ok"},"type":"ok"}', ['type']],
    ['{"src":1,"dest":"c2","body":{"type":"ok"}}', ['src']],
    ['{"src":"n1","body":{"type":"ok"}}', ['dest']],
    ['{"src":"n1","dest":"c2","body":[]}', ['body']],
    [`{"${'x'.repeat(LINE_MAX)}`, [33_554_432], `{"${'x'.repeat(118)}`],
    [`"${'x'.repeat(200)}"`, PARTS, `"${'x'.repeat(119)}`],
  ] as const) {
    it(`reports ${JSON.stringify(line.slice(0, 60))} as malformed`, () => {
      const parsed = parseNodeLine(line);
      if (parsed.kind !== 'malformed') throw new Error('it is taken for a message');
      expect(parsed.reason.slice(0, quoted.length)).to.equal(quoted);
      const reason = parsed.reason.slice(quoted.length);
      expect(reason)
        .to.match(/^\P{Cc}+$/u)
        .and.not.include('xxx');
      expectMentions(reason, ...told);
    });
  }
});
