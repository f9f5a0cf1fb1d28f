/** Defines which host names are safe to pass to other programs, such as `ssh`. */
/** Rejects shell metacharacters, and a leading hyphen, which `ssh` would parse as an option. */
export const HOST_NAME = /^[A-Za-z0-9_][\w.:@-]{0,252}$/;

/** Describes `HOST_NAME` for error messages. */
export const HOST_NAME_RULE =
  'only letters, digits, and the characters ._-:@ with no leading "-" (for example, alpha or me@alpha)';
