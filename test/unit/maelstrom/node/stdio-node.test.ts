import { PassThrough } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { Program } from '../../../../pkg/maelstrom/node/node.ts';
import { serveOnStdio } from '../../../../pkg/maelstrom/node/stdio-node.ts';
import { FakeClock } from '../../../support/fakes.ts';

const INIT = {
  src: 'c0',
  dest: 'n1',
  body: { type: 'init', msg_id: 1, node_id: 'n1', node_ids: ['n1', 'n2'] },
};

const program: Program = (node) => {
  node.on('who', () => ({ type: 'who_ok', id: node.id, others: [...node.others] }));
  node.on('later', (_, request) => {
    node.after(10, () => node.reply(request, { type: 'later_ok' }));
    return undefined;
  });
  let count = 0;
  node.on('count', async () => {
    const before = await Promise.resolve(count);
    count = before + 1;
    return { type: 'count_ok', count };
  });
  node.on('type', ({ value }) => ({ type: 'type_ok', is: typeof value, value: value ?? null }));
};

/**
 * Reads everything written to a stream. This takes a loop, because newer versions of Node.js return one chunk per
 * read().
 */
function written(stream: PassThrough): string {
  let text = '';
  for (let piece: unknown = stream.read(); piece !== null; piece = stream.read())
    if (typeof piece === 'string' || Buffer.isBuffer(piece)) text += piece.toString();
  return text;
}

/** Feeds these lines to a node and returns its output after it has processed them all. */
async function told(
  lines: readonly unknown[],
  { ended = false } = {},
): Promise<{ said: unknown[]; text: string; complaints: string; clock: FakeClock }> {
  const [input, output, errors] = [new PassThrough(), new PassThrough(), new PassThrough()];
  const clock = new FakeClock();
  serveOnStdio(program, {
    streams: { input, output, errors },
    clock,
    incarnation: 1,
    seed: 1,
  });
  const texts = lines.map((line) => (typeof line === 'string' ? line : JSON.stringify(line)));
  input.write(`${texts.join('\n')}\n`);
  if (ended) input.end();
  // Wait three turns of the event loop, because the node reads, handles, and writes messages in separate turns.
  for (let turn = 0; turn < 3; turn++) await setImmediate();
  const text = written(output).trim();
  return {
    text,
    said: text === '' ? [] : text.split('\n').map((line) => JSON.parse(line)),
    complaints: written(errors),
    clock,
  };
}

const ask = (type: string, id: number) => ({ src: 'c4', dest: 'n1', body: { type, msg_id: id } });

/** Builds a request that asks the program to reply with the `typeof` of the given number. */
const typeOf = (value: string): string =>
  `{"src":"c4","dest":"n1","body":{"type":"type","msg_id":1,"value":${value}}}`;

describe('a node on stdin and stdout', () => {
  it('replies to the "init" message automatically and learns its ID and peers from that message', async () => {
    const { said, complaints } = await told([INIT, ask('who', 3)]);
    expect(said).to.deep.equal([
      { src: 'n1', dest: 'c0', body: { type: 'init_ok', in_reply_to: 1 } },
      {
        src: 'n1',
        dest: 'c4',
        body: { type: 'who_ok', id: 'n1', others: ['n2'], in_reply_to: 3 },
      },
    ]);
    expect(complaints).to.equal('');
  });

  it('passes large integers to the program as bigints and sends them without losing precision', async () => {
    const large64 = '-18446744073709551617';
    const { text } = await told([INIT, typeOf('9007199254740991'), typeOf(large64)]);
    const [, safe, large] = text.split('\n');
    expect(safe).to.contain('"is":"number","value":9007199254740991,');
    expect(large).to.contain('"is":"bigint","value":-18446744073709551617,');
  });

  it("runs a handler's promise callbacks before the next message, even if both messages arrive in one chunk", async () => {
    const { said } = await told([INIT, ask('count', 2), ask('count', 3)]);
    expect(said[2]).to.have.nested.property('body.count', 2);
  });

  it('buffers messages that arrive before "init"', async () => {
    const { said } = await told([ask('who', 3), INIT]);
    expect(said.length).to.equal(2);
    expect(said[1]).to.have.nested.property('body.in_reply_to', 3);
  });

  it('acknowledges a second "init" message but keeps its original ID', async () => {
    const other = { ...INIT, body: { ...INIT.body, msg_id: 2, node_id: 'n2' } };
    const { said } = await told([INIT, other, ask('who', 3)]);
    expect(said[1]).to.have.nested.property('body.in_reply_to', 2);
    expect(said[2]).to.have.nested.property('body.id', 'n1');
  });

  it('reports malformed input with line numbers and keeps running', async () => {
    const { said, complaints } = await told([
      INIT,
      'rubbish',
      '',
      { src: 'c1', dest: 'n1' },
      { src: '?', dest: 'n1', body: { type: 'who' } },
      { src: 'c1', dest: 'n1', body: { type: 'who', msg_id: 'x' } },
      ask('who', 3),
    ]);
    expect(said.length).to.equal(2);
    const lines = complaints.trim().split('\n');
    expect(lines.map((line) => /line (\d+)/i.exec(line)?.[1])).to.deep.equal(['2', '4', '5', '6']);
    expect(lines[0]).to.include('rubbish');
    expect(lines[3]).to.include('body.msg_id');
  });

  it('cancels its timers when stdin closes', async () => {
    const { clock } = await told([INIT, ask('later', 3)], { ended: true });
    expect(clock.pending).to.equal(0);
    expect((await told([INIT, ask('later', 3)])).clock.pending).to.equal(1);
  });
});
