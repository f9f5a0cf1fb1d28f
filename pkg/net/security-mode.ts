/** The names of the security modes. They have their own file so that importing them doesn't load `sockets.ts`. */

export const SECURITY_MODES = ['auth', 'tls', 'off'] as const;
export type SecurityMode = (typeof SECURITY_MODES)[number];
