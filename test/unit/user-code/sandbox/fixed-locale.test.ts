import { execFileSync } from 'node:child_process';
import { expect } from 'chai';
import { describe, it } from 'mocha';

const EXPRESSIONS = [
  ...[
    'getHours()',
    'getDay()',
    'getTimezoneOffset()',
    'toString()',
    'toDateString()',
    'toTimeString()',
    'toLocaleString()',
    'toLocaleTimeString("xx")',
    'setHours(3)',
  ].map((call) => `new Date(1e12).${call}`),
  ...[
    '2020-03-04',
    '2020-03-04T05:06',
    '2020-03-04 05:06:07',
    '2020-03-04T05:06:07.5+02:00',
    '2020-03-04T05:06Z',
    'March 4, 2020',
    '3/4/2020 5:06 PM',
    'Wed, 04 Mar 2020 05:06:07 GMT',
    '4 Mar 2020 05:06 -0500',
    'nonsense',
  ].map((text) => `new Date("${text}").getTime()`),
  'new Date(2020, 2, 4, 5).getTime()',
  'String(new Date(NaN))',
  '(1234.5).toLocaleString()',
  '[1234n].toLocaleString()',
  '(1234.5).toLocaleString("de")',
  '"ä".localeCompare("z")',
  '"i".toLocaleUpperCase()',
  '["z", "ä"].sort(new Intl.Collator().compare)',
  'Intl.NumberFormat().format(1234.5)',
  'new Intl.DateTimeFormat(undefined, { timeStyle: "full" }).format(0)',
  'Temporal.Instant.fromEpochMilliseconds(0).toLocaleString()',
];

function outputOf(source: string, env: object): unknown {
  const args = ['--input-type=module', '--eval', `console.log(JSON.stringify(${source}))`];
  return JSON.parse(
    execFileSync(process.execPath, args, { env: { ...process.env, ...env }, encoding: 'utf8' }),
  );
}

const realm = new URL('../../../../pkg/user-code/sandbox/realm.ts', import.meta.url).href;
const inRealm = (list: string) =>
  `(await import('${realm}')).Realm.fresh(${JSON.stringify(`exports.default = ${list};`)}).load()`;

describe("user code's locale and time zone @slow", () => {
  it('are the same as on an American machine that uses UTC', () => {
    const list = `[${EXPRESSIONS.join()}]`;
    const expected = outputOf(list, { TZ: 'UTC', LC_ALL: 'en_US.UTF-8' });
    for (const env of [
      { TZ: 'Asia/Kolkata', LC_ALL: 'sv_SE.UTF-8' },
      { TZ: 'America/Denver', LC_ALL: 'tr_TR.UTF-8' },
    ]) {
      expect(outputOf(list, env)).to.not.deep.equal(expected);
      expect(outputOf(inRealm(list), env)).to.deep.equal(expected);
    }
  });

  it("don't include the real time", () => {
    const list =
      '[new Intl.DateTimeFormat().format(), new Intl.DateTimeFormat().formatToParts()[4].value, new Event("x").timeStamp]';
    expect(outputOf(inRealm(list), {})).to.deep.equal(['1/1/1970', '1970', 0]);
  });
});
