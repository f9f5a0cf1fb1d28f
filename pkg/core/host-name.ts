/** Host names that are safe to pass to other programs, such as `ssh`. */
/** A host name that's safe to pass to `ssh`: no shell metacharacters, and no leading hyphen, which marks an option. */
export const HOST_NAME = /^[A-Za-z0-9_][\w.:@-]{0,252}$/;

/** Describes `HOST_NAME` for error messages. */
export const HOST_NAME_RULE =
  'only letters, digits, and the characters ._-:@ with no leading "-" (for example, alpha or me@alpha)';
