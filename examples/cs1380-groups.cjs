// The 2024 CS1380 group tests load this file. Copy it to distribution/all/groups.js in your project.
// See docs/guides/services.md.
//
// The rest of this comment covers the course's tests from every year, whether or not you need this file.
//
// Two of the 2025 tests need a workaround:
// - Exclude comm.local.test.js with `--testPathIgnorePatterns`, because it fails by calling `done` twice, which makes
//   Jest exit.
// - The RPC scenario calls `stop` after `close`, so close the server in the callback of `stop` instead.
//
// Tests also fail if they depend on these differences:
// - `local.groups.put`, `get`, and `del` store and return a copy, so use `groups.add` and `toEqual`. In 2024 and 2025,
//   the course expects the original object.
// - `groups.add` returns `{changed, sid}`. In 2026, the course expects the group.
// - `groups.add` and `rem` return `{changed: false}` for an unknown group. In 2026, the course expects an error.
// - `routes.rem` returns `{changed}`. In 2026, the course expects the removed service.
// - `<group>.comm.send` returns one error for malformed arguments. In 2026, the course expects an error for each node.
// - Remote calls before `start` or after `close` fail with `ERR_NOT_STARTED` or `ERR_STOPPED`. The course expects them
//   to be sent.
// - The server has only `address` and `close`. In 2026, the course expects an `http.Server`.
// - Serialized strings use Murmuration's own format (docs/reference/services.md#serialization). In 2026, the course
//   expects `{type, value}`.
// - `util.deserialize` accepts plain JSON or a number. The course expects an error.
const distribution = require('../../distribution.js');

module.exports = (config) => ({
  put: (gid, nodes, callback) =>
    distribution.local.groups.put(config, nodes, () =>
      distribution[config.gid].groups.put(gid, nodes, callback),
    ),
});
