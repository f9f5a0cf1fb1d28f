import { expect } from 'chai';
import { describe, it } from 'mocha';
import { LabError } from '../../../pkg/core/errors.ts';
import { nodeId } from '../../../pkg/core/ids.ts';
import {
  AcceptorHandshake,
  DialerHandshake,
  ExplainedRefusal,
  randomToken,
  parseRefusal,
  encodeRefusal,
} from '../../../pkg/net/handshake.ts';
import type { ProcessIdentity, LinkPosition } from '../../../pkg/net/handshake.ts';

type Fields = Record<string, string | number>;
type Change = (fields: Fields) => Fields;

const [n1, n2, n3] = [nodeId('n1'), nodeId('n2'), nodeId('n3')];

type Party = ProcessIdentity & { readonly session: string };

const identity = (id: ProcessIdentity['id'], other: Partial<ProcessIdentity> = {}): Party => ({
  id,
  run: 'run-1',
  mode: 'auth',
  secret: 'secret',
  session: randomToken(),
  ...other,
});

const accepting = (party: Party): AcceptorHandshake =>
  new AcceptorHandshake(party, (session) => session === party.session);

/** Returns a callback that reports the party's LinkPosition: its session and the given count of received frames. */
const standing =
  ({ session }: Party, received: number) =>
  (): LinkPosition => ({ session, received, acked: 0 });

const fieldsOf = (payload: Uint8Array): Fields =>
  JSON.parse(Buffer.from(payload).toString()) as Fields;
const payloadOf = (fields: Fields): Uint8Array => Buffer.from(JSON.stringify(fields));

/** Runs a handshake between a dialer and an acceptor. `change` can tamper with each frame in flight. */
function talk(
  { dialer = identity(n1), acceptor = identity(n2), to = n2 },
  change: { readonly hello?: Change; readonly welcome?: Change; readonly proof?: Change } = {},
): { called: unknown; caller: unknown } {
  const pass = (payload: Uint8Array, by: Change = (fields) => fields): Uint8Array =>
    payloadOf(by(fieldsOf(payload)));
  const calling = new DialerHandshake(dialer, to, dialer.session);
  const answering = accepting(acceptor);
  const welcome = answering.welcome(pass(calling.hello(), change.hello), standing(acceptor, 7));
  const { proof, peer } = calling.prove(pass(welcome, change.welcome), () => 9);
  return { called: peer, caller: answering.admit(pass(proof, change.proof)) };
}

const refused = (run: () => unknown, code: string): void => {
  expect(run).to.throw(LabError).with.property('code', code);
};

/** Encodes a rejection and returns it as the rejected side would parse it. */
const told = (error: LabError): object => parseRefusal(encodeRefusal(error));

describe('handshake', () => {
  it("gives each side the other's ID, session, and count of received frames", () => {
    const [dialer, acceptor] = [identity(n1), identity(n2)];
    expect(talk({ dialer, acceptor })).to.deep.equal({
      called: { id: n2, session: acceptor.session, received: 7 },
      caller: { id: n1, session: dialer.session, received: 9 },
    });
  });

  const strangers = [
    [
      'a dialer with the wrong secret',
      { dialer: identity(n1, { secret: 'x' }) },
      'ERR_WRONG_SECRET',
    ],
    ['a dialer from a different run', { dialer: identity(n1, { run: 'run-2' }) }, 'ERR_WRONG_RUN'],
    ['a connection intended for a different node', { to: n3 }, 'ERR_WRONG_PEER'],
    [
      'a dialer in a different security mode',
      { dialer: identity(n1, { mode: 'off' }) },
      'ERR_WRONG_MODE',
    ],
    ["a dialer with the acceptor's own ID", { dialer: identity(n2) }, 'ERR_DUPLICATE_ID'],
  ] as const;
  for (const [name, pair, code] of strangers) {
    it(`rejects ${name}`, () => refused(() => talk(pair), code));
  }

  const changes = [
    ['a "hello" frame with the wrong magic string', 'hello', { magic: 'http' }, 'ERR_BAD_MAGIC'],
    ['a "hello" frame with an invalid mode', 'hello', { mode: 0 }, 'ERR_BAD_HELLO'],
    [
      'a "hello" frame with a different protocol version',
      'hello',
      { version: 1 },
      'ERR_BAD_VERSION',
    ],
    ['a "hello" frame without a sender', 'hello', { from: '' }, 'ERR_BAD_HELLO'],
    ['a "hello" frame whose sender was tampered with', 'hello', { from: 'n3' }, 'ERR_WRONG_SECRET'],
    [
      'a "hello" frame whose session was tampered with',
      'hello',
      { session: 's' },
      'ERR_WRONG_SECRET',
    ],
    ['a "hello" frame whose nonce was tampered with', 'hello', { nonce: 'x' }, 'ERR_WRONG_SECRET'],
    [
      'a "welcome" frame whose sender was tampered with',
      'welcome',
      { from: 'n3' },
      'ERR_WRONG_SECRET',
    ],
    [
      'a "welcome" frame whose "received" count was tampered with',
      'welcome',
      { received: 8 },
      'ERR_WRONG_SECRET',
    ],
    [
      'a "welcome" frame with a negative "received" count',
      'welcome',
      { received: -1 },
      'ERR_BAD_HELLO',
    ],
    [
      'a "proof" frame whose "received" count was tampered with',
      'proof',
      { received: 8 },
      'ERR_WRONG_SECRET',
    ],
    ['a "proof" frame with an empty MAC', 'proof', { mac: '' }, 'ERR_WRONG_SECRET'],
  ] as const;
  for (const [name, frame, fields, code] of changes) {
    it(`rejects ${name}`, () => {
      refused(() => talk({}, { [frame]: (sent: Fields) => ({ ...sent, ...fields }) }), code);
    });
  }

  it('rejects a "proof" frame replayed from an earlier connection', () => {
    const [dialer, acceptor] = [identity(n1), identity(n2)];
    let [hello, proof]: Fields[] = [{}, {}];
    talk(
      { dialer, acceptor },
      { hello: (sent) => (hello = sent), proof: (sent) => (proof = sent) },
    );
    const answering = accepting(acceptor);
    answering.welcome(payloadOf(hello ?? {}), standing(acceptor, 7));
    refused(() => answering.admit(payloadOf(proof ?? {})), 'ERR_WRONG_SECRET');
  });

  it('rejects a "welcome" frame replayed from an earlier connection', () => {
    const [dialer, acceptor] = [identity(n1), identity(n2)];
    let welcome: Fields = {};
    talk({ dialer, acceptor }, { welcome: (sent) => (welcome = sent) });
    refused(() => talk({ dialer, acceptor }, { welcome: () => welcome }), 'ERR_WRONG_SECRET');
  });

  it('rejects a "proof" frame that echoes the acceptor\'s own MAC', () => {
    const acceptor = identity(n2);
    const answering = accepting(acceptor);
    const hello = new DialerHandshake(
      identity(n1, { secret: 'unknown' }),
      n2,
      randomToken(),
    ).hello();
    const { received, mac } = fieldsOf(answering.welcome(hello, standing(acceptor, 7)));
    const reflected = payloadOf({ received: received ?? 0, mac: mac ?? '' });
    refused(() => answering.admit(reflected), 'ERR_WRONG_SECRET');
  });

  it('rejects a "proof" frame sent before "hello", and a "hello" frame that isn\'t a JSON object', () => {
    refused(() => accepting(identity(n2)).admit(Buffer.from('{}')), 'ERR_BAD_HELLO');
    const acceptor = identity(n2);
    for (const text of ['', '{', '[]', 'null', '"x"', '\u0000']) {
      refused(
        () => accepting(acceptor).welcome(Buffer.from(text), standing(acceptor, 0)),
        'ERR_BAD_HELLO',
      );
    }
  });

  it('sends only the error code in a rejection unless the error is an ExplainedRefusal', () => {
    const why = 'your hat is on fire';
    const code = 'ERR_WRONG_RUN';
    expect(told(new LabError(code, why))).to.deep.equal({ code, why: undefined });
    expect(told(new ExplainedRefusal(code, why))).to.deep.equal({ code, why });
  });

  it("discards a rejection's code or reason when it has control characters or is too long", () => {
    const evil = '\u001B[31m evil';
    const nothing = { code: 'ERR_REFUSED', why: undefined };
    expect(told(new ExplainedRefusal(evil, evil))).to.deep.equal(nothing);
    expect(told(new ExplainedRefusal(evil, 'x'.repeat(10_000)))).to.deep.equal(nothing);
  });

  it('keeps every frame under 600 bytes, even with the longest allowed node and run IDs', () => {
    const run = 'r'.repeat(128);
    const [a, b] = [nodeId('a'.repeat(32)), nodeId('b'.repeat(32))];
    const dialer = new DialerHandshake(identity(a, { run }), b, randomToken());
    const called = identity(b, { run });
    const acceptor = accepting(called);
    const most = Number.MAX_SAFE_INTEGER;
    const welcome = acceptor.welcome(dialer.hello(), standing(called, most));
    const { proof } = dialer.prove(welcome, () => most);
    for (const frame of [dialer.hello(), welcome, proof]) expect(frame.length).to.be.below(600);
  });
});
