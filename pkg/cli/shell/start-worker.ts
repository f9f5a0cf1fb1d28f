/** The entry point for worker threads, which reuse the command bundle and its code cache. */
import { serveJobs } from './start.ts';

await serveJobs();
