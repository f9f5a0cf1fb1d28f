/** `distribution.util` for CS1380 programs. The same object keeps working after the node restarts. */
import { LabError } from '../../core/errors.ts';
import type { Util } from '../../runtime/node-api.ts';
import { isCallable, type Callable } from '../../wire/values/callable.ts';
import type { RestartableNode } from './restartable-node.ts';

interface CourseUtil extends Util {
  readonly wire: Util['wire'] & { toAsync(fn: Callable): Callable };
}

export function createCourseUtil(node: RestartableNode): CourseUtil {
  return {
    id: node.current.util.id,
    serialize: (value) => node.current.util.serialize(value),
    deserialize: (text) => node.current.util.deserialize(text),
    wire: {
      createRPC: (fn) => {
        // A test may create RPC functions before it restarts a closed node, so register them with the replacement node.
        node.renewIfClosed();
        return node.current.util.wire.createRPC(fn);
      },
      toAsync,
    },
  };
}

/** Wraps a synchronous function so that it reports its result or error to a trailing callback. */
function toAsync(fn: Callable): Callable {
  return (...args) => {
    const callback = args.at(-1);
    if (!isCallable(callback)) {
      throw new LabError('ERR_BAD_SHAPE', 'toAsync requires a callback as the last argument.');
    }
    let value: unknown;
    try {
      value = fn(...args.slice(0, -1));
    } catch (error) {
      callback(error);
      return;
    }
    callback(null, value);
  };
}
