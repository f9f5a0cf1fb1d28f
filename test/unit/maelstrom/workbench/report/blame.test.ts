import { expect } from 'chai';
import { describe, it } from 'mocha';
import {
  call,
  expectEvidence,
  linesFor,
  afterFirstSentence,
} from '../../../../support/maelstrom/blame.ts';
import { expectMentions, textMentions } from '../../../../support/facts.ts';
import { historyOf, type Step } from '../../../../support/maelstrom/histories.ts';
import { message, type Sent } from '../../../../support/maelstrom/journals.ts';
import { expectLines } from '../../../../support/experiments/run-events.ts';
import { concurrent, listOps } from '../../../../support/maelstrom/transactions.ts';

const SOUND = historyOf([
  ...call('n0', 'broadcast', [100, 102], [17, 17]),
  ...call('n1', 'read', [910, 911], [null, [17]], { final: true }),
]);

/** Distinguishes an explanation's sentences from its evidence lines, which are indented. */
const isSentence = (line: string): boolean => !line.startsWith(' ');

describe('blame()', () => {
  it('reports nothing for a valid run', () => {
    expect(linesFor('broadcast', { history: SOUND })).to.deep.equal([]);
  });

  it('quotes both replies when an ID is duplicated', () => {
    const history = historyOf([
      ...call('n0', 'generate', [10, 12], [null, 7]),
      ...call('n1', 'generate', [20, 22], [null, 7]),
    ]);
    const messages = [
      message(10, 'c0', 'n0', { type: 'generate', msg_id: 1 }),
      message(11, 'n0', 'c0', { type: 'generate_ok', id: 7, in_reply_to: 1 }),
      message(20, 'c1', 'n1', { type: 'generate', msg_id: 1 }),
      message(21, 'n1', 'c1', { type: 'generate_ok', id: 7, in_reply_to: 1 }),
    ];
    const [sentence, ...evidence] = linesFor('unique-ids', { history, messages });
    expectMentions(sentence ?? '', 'n0', 'n1', 7, 0.012, 0.022);
    const answers = evidence.filter((line) => line.includes('generate_ok'));
    const answer = '{"id":7,"in_reply_to":1}';
    expectLines(answers, [0.011, 'n0', 'c0', answer, 0.012], [0.021, 'n1', 'c1', answer, 0.022]);
  });

  it('quotes the sent and returned values when an echo is wrong', () => {
    const history = historyOf(
      call('n0', 'echo', [1, 2], ['hello', { type: 'echo_ok', echo: 'hullo' }]),
    );
    const [sentence] = linesFor('echo', { history });
    expectMentions(sentence ?? '', 'n0', '"hello"', '"hullo"');
  });

  describe('with an incorrect counter total', () => {
    const history = historyOf([
      ...call('n0', 'add', [10, 20], [3, 3]),
      ...call('n1', 'add', [11, 21], [5, 5]),
      ...call('n0', 'read', [900, 901], [null, 5], { final: true }),
      ...call('n1', 'read', [900, 901], [null, 5], { final: true }),
    ]);

    it("shows the write that overwrote another node's update without reading it", () => {
      const [sentence, ...evidence] = linesFor('g-counter', {
        history,
        messages: [
          message(10, 'n0', 'seq-kv', { type: 'read', key: 'sum', msg_id: 1 }),
          message(11, 'n1', 'seq-kv', { type: 'read', key: 'sum', msg_id: 1 }),
          message(12, 'seq-kv', 'n0', { type: 'read_ok', value: 0, in_reply_to: 1 }),
          message(13, 'seq-kv', 'n1', { type: 'read_ok', value: 0, in_reply_to: 1 }),
          message(14, 'n0', 'seq-kv', { type: 'write', key: 'sum', value: 3, msg_id: 2 }),
          message(15, 'n1', 'seq-kv', { type: 'write', key: 'sum', value: 5, msg_id: 2 }),
        ],
      });
      expectMentions(sentence ?? '', 'n0', 'n1', 5, 3, 8);
      expectMentions(afterFirstSentence(sentence), 'seq-kv', 0.016, 'n1', '"sum"', 'n0');
      const write = '{"key":"sum","value":3,"msg_id":2}';
      expectEvidence(evidence, 'n0', 'seq-kv', 'write', write);
    });

    it('names the node whose "add" operations are missing, without blaming a specific operation', () => {
      const [sentence, ...evidence] = linesFor('g-counter', { history });
      expectMentions(afterFirstSentence(sentence), 'n0');
      expect(textMentions(afterFirstSentence(sentence), 'n1')).to.equal(false);
      expect(evidence.join()).to.not.include('add');
    });
  });

  it('names the write that a stale read contradicts', () => {
    const history = historyOf([
      ...call(
        'n0',
        'write',
        [10, 20],
        [
          ['k', 1],
          ['k', 1],
        ],
      ),
      ...call(
        'n1',
        'write',
        [30, 40],
        [
          ['k', 2],
          ['k', 2],
        ],
      ),
      ...call(
        'n2',
        'read',
        [50, 60],
        [
          ['k', null],
          ['k', 1],
        ],
      ),
    ]);
    const told = message(45, 'n0', 'n2', { type: 'set', key: 'k', value: 1 });
    const [sentence, ...evidence] = linesFor('lin-kv', { history, messages: [told] });
    expectMentions(sentence ?? '', 'n2', 0.06, '"k"', 1, 2);
    expectMentions(afterFirstSentence(sentence), 'n1', 'write', 2, 0.04);
    expectEvidence(evidence, 'n0', 'write', '["k",1]');
    expectEvidence(evidence, 'n1', 'write', '["k",2]');
  });

  it('names the failed compare-and-set when a read returns the value that it tried to write', () => {
    const write = ['k', 0];
    const cas = ['k', [3, 4]];
    const history = historyOf([
      ...call('n0', 'write', [10, 20], [write, write]),
      ...call('n1', 'cas', [30, 40], [cas, cas], { type: 'fail' }),
      ...call(
        'n2',
        'read',
        [50, 60],
        [
          ['k', null],
          ['k', 4],
        ],
      ),
    ]);
    const [sentence = ''] = linesFor('lin-kv', { history });
    expectMentions(sentence, 'n2', 4, 0);
    expectMentions(afterFirstSentence(sentence), 'cas', '[3,4]', 4, 'n1');
  });

  it("describes an anomaly's dependency cycle and quotes its transactions", () => {
    const history = concurrent(['a x 1; r y 1', 'a y 1; r x 1'].map(listOps));
    const [sentence = '', ...evidence] = linesFor('txn-list-append', { history });
    expectMentions(sentence, 'G1c', 'T2', 'T3', 1, '"x"', '"y"');
    expect(evidence.filter((line) => /^ {2}T[23]: /.test(line))).to.have.length(2);
  });

  it('names a lost Kafka message and the poll that skipped it', () => {
    const history = historyOf([
      ...call(
        'n0',
        'send',
        [1, 2],
        [
          ['k', 8],
          ['k', [0, 8]],
        ],
      ),
      ...call(
        'n0',
        'send',
        [3, 4],
        [
          ['k', 9],
          ['k', [1, 9]],
        ],
      ),
      ...call('n1', 'poll', [5, 6], [null, { k: [[1, 9]] }]),
    ]);
    const [sentence, ...evidence] = linesFor('kafka', { history });
    expectMentions(sentence ?? '', 'lost-write', 8, '"k"', 'n0', 'unseen');
    expectLines(
      evidence,
      [0.002, 'n0', 'send', '["k",[0,8]]'],
      [0.006, 'n1', 'poll', '{"k":[[1,9]]}'],
    );
  });

  for (const [last, isCutOff] of [
    [{ k: [[0, 8]] }, true],
    [{}, false],
  ] as const)
    it(`${isCutOff ? 'says' : "doesn't say"} that time ran out if the last final poll returned ${JSON.stringify(last)}`, () => {
      const history = historyOf([
        ...call(
          'n0',
          'send',
          [1, 2],
          [
            ['k', 8],
            ['k', [0, 8]],
          ],
        ),
        ...call(
          'n0',
          'send',
          [3, 4],
          [
            ['k', 9],
            ['k', [1, 9]],
          ],
        ),
        ...call('n1', 'poll', [5, 6], [null, last]),
      ]).map((op, i) => (i >= 4 ? { ...op, final: true as const } : op));
      const sentence = linesFor('kafka', { history }).join(' ');
      expect([sentence.includes('unseen'), sentence.includes('10 seconds')]).to.deep.equal([
        true,
        isCutOff,
      ]);
    });

  it('reports whether a timed-out request reached the node', () => {
    const steps: readonly Step[] = [
      { process: 0, node: 'n0', type: 'invoke', f: 'broadcast', value: 3, ms: 10 },
      {
        process: 0,
        node: 'n0',
        type: 'info',
        f: 'broadcast',
        value: 3,
        ms: 5010,
        error: ['timeout'],
      },
    ];
    const request = { type: 'broadcast', message: 3, msg_id: 1 };
    const next = message(12, 'n0', 'n1', { type: 'broadcast', message: 3 });
    // This unrelated reply is sent at the same instant that the request arrives. It must not be quoted as evidence.
    const same = message(11, 'n0', 'c9', { type: 'init_ok', in_reply_to: 1 });
    const linesWith = (asked: Sent): readonly string[] =>
      linesFor('broadcast', { history: historyOf(steps), messages: [same, asked, next] });

    const lines = linesWith(message(10, 'c0', 'n0', request));
    const [unanswered, none, ...others] = lines.filter(isSentence);
    expectMentions(none ?? '', 'broadcast');
    expectMentions(unanswered ?? '', 'n0', 'broadcast', 0.01);
    expect(others).to.deep.equal([]);
    expectEvidence(lines, 0.012, 'n0', 'n1', 'broadcast');
    expect(lines.join('\n')).not.to.include('init_ok');
    const lost = linesWith(message(10, 'c0', 'n0', request, { lost: 11 })).filter(isSentence);
    expect(lost[1]).to.equal(none);
    expectMentions(lost[0] ?? '', 'n0', 'broadcast', 0.01);
    expect(lost[0]).to.not.equal(unanswered);
  });

  for (const [f, answered, unanswered] of [
    ['poll', ['poll'], 'commit_offsets'],
    ['assign', [], 'list_committed_offsets'],
  ] as const) {
    it(`names the unanswered "${unanswered}" request when the "${f}" operation times out`, () => {
      const history = historyOf(
        call('n0', f, [10, 5020], [null, null], { type: 'fail', error: ['timeout'] }),
      );
      const messages = [
        ...answered.flatMap((type) => [
          message(10, 'c0', 'n0', { type, msg_id: 1 }),
          message(12, 'n0', 'c0', { type: `${type}_ok`, in_reply_to: 1 }),
        ]),
        message(20, 'c0', 'n0', { type: unanswered, msg_id: 2 }),
        message(5000, 'c1', 'n0', { type: 'send', msg_id: 1 }),
      ];
      const lines = linesFor('kafka', { history, messages });
      expectMentions(lines[0] ?? '', 'n0', unanswered, 0.02);
      expectEvidence(lines, 'c0', 'n0', unanswered, 'msg_id');
      expect(lines.join('\n')).to.not.include('poll_ok');
    });
  }

  it("reports a node's crash first, with the error and the node's last messages", () => {
    const messages = [message(10, 'c0', 'n1', { type: 'read', msg_id: 1 })];
    const more = {
      error: 'n1 crashed with exit status 3\nTypeError: x is not a function',
      'error-node': 'n1',
      nodes: { n0: { malformed: { count: 2, first: ['line 4: hello', 'line 9: bye'] } } },
    };
    const lines = linesFor('broadcast', { history: SOUND, messages, more });
    const [error, cause] = more.error.split('\n');
    expect(lines.slice(0, 2)).to.deep.equal([`${error}.`, `  ${cause}`]);
    expectMentions(lines[2] ?? '', 'n1');
    expectMentions(lines[3] ?? '', 0.01, 'c0', 'n1', 'read');
    expectEvidence(lines, 'n0', 'malformed', 2, 'line 4: hello');
  });
});
