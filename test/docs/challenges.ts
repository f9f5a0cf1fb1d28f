/** Generates the task list in `docs/challenges.md`, with a description and diagram of how each starter file fails. */
import { loadChallenge, builtInChallengeFolders, starterFileOf, type Challenge } from '../../pkg/challenge/definition.ts';
import { judgeAttempt, reasonOf } from '../../pkg/challenge/judge.ts';
import { summarizeFailure } from '../../pkg/challenge/failure-summary.ts';
import { figureFile } from '../../pkg/report/draw/figure.ts';

const GENERATED = /(<!-- generated[^>]*-->\n).*(<!-- end -->)/s;

/** Returns the updated page and its diagrams, keyed by their paths in the repository. */
export async function challengeDocuments(page: string): Promise<ReadonlyMap<string, string>> {
  const files = new Map<string, string>();
  const sections: string[] = [];
  for (const [name, folder] of builtInChallengeFolders()) {
    const challenge = await loadChallenge(folder);
    const { title, idea, minutes, task } = challenge;
    const { reason, svg } = await firstFailure(challenge);
    const image = `docs/images/challenge-${name}.svg`;
    files.set(image, svg);
    sections.push(
      `### \`${name}\`: ${title}`,
      idea,
      `**Your task (about ${minutes} minutes):** ${task}`,
      `**How the starter fails:** ${reason}`,
      `![A sequence diagram of a run in which the starter file fails](${image.replace('docs/', '')})`,
    );
  }
  const text = page.replace(GENERATED, (_, begin: string, end: string) => `${begin}\n${sections.join('\n\n')}\n\n${end}`);
  return files.set('docs/challenges.md', text);
}

async function firstFailure(challenge: Challenge): Promise<{ reason: string; svg: string }> {
  const program = starterFileOf(challenge, '.mjs');
  for await (const { failure, check = '' } of judgeAttempt({ challenge: { ...challenge, runs: 10 }, program, seed: 1 })) {
    const story = failure && (await summarizeFailure(challenge, failure.config, check));
    const figure = (await story?.page())?.figures.find((each) => each.kind === 'messages');
    if (story !== undefined && figure !== undefined) return { reason: reasonOf(story.finding, program), svg: figureFile(figure) };
  }
  throw new Error(`The starter file for ${challenge.name} should fail, but it doesn't.`);
}
