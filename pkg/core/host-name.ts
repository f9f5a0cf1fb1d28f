/** Host names that are safe to pass to other programs, such as `ssh`. */
/**
 * A host name has no shell metacharacters, because `ssh` hands its arguments to a shell, and no leading hyphen,
 * which would make it an option.
 */
export const HOST_NAME = /^[A-Za-z0-9_][\w.:@-]{0,252}$/;

/** `HOST_NAME` in words, for error messages. */
export const HOST_NAME_RULE =
  'letters, digits and . _ - : @, not beginning with "-" (for example alpha or me@alpha)';
