/**
 * TLS without certificates, using a pre-shared key that both sides derive from the secret. We use TLS 1.2 because
 * Node.js supports ECDHE with pre-shared keys in that version. ECDHE provides forward secrecy, so a leaked secret can't
 * decrypt recorded traffic. Session tickets are disabled because they would defeat forward secrecy. Renegotiation is
 * disabled too.
 */
import { constants, hkdfSync } from 'node:crypto';
import { TLSSocket, connect, createSecureContext } from 'node:tls';
import { LabError, errorCode } from '../core/errors.ts';
import { connectOptions, type Sockets } from './sockets.ts';

const CIPHER = 'ECDHE-PSK-CHACHA20-POLY1305';
/** We prefer X25519 because the Node.js default is four times slower, and large runs open thousands of connections. */
const CURVES = 'X25519:P-256';
const IDENTITY = 'murmuration';
const KEY_BYTES = 32;

/** We match OpenSSL's error messages because an error during a write only has the generic code `EPROTO`. */
const WRONG_KEY = /bad record mac|decrypt error|psk identity/i;
const NO_TLS = /wrong version number/i;

export function tlsSockets(secret: string): Sockets {
  const psk = new Uint8Array(hkdfSync('sha256', secret, '', 'murmuration tls', KEY_BYTES));
  const secureContext = createSecureContext({
    ciphers: CIPHER,
    ecdhCurve: CURVES,
    minVersion: 'TLSv1.2',
    maxVersion: 'TLSv1.2',
    secureOptions: constants.SSL_OP_NO_TICKET | constants.SSL_OP_NO_RENEGOTIATION,
  });
  const client = {
    secureContext,
    pskCallback: () => ({ psk, identity: IDENTITY }),
    // There's no certificate to check, because the pre-shared key authenticates the peer.
    checkServerIdentity: () => undefined,
  };
  const server = {
    isServer: true,
    secureContext,
    pskCallback: (_socket: TLSSocket, identity: string) => (identity === IDENTITY ? psk : null),
  };
  return {
    connect: (to) => connect({ ...client, ...connectOptions(to) }),
    secure: (socket) => new TLSSocket(socket, server),
    explainError: explainTlsError,
  };
}

function explainTlsError(error: Error): Error {
  const { message } = error;
  const code = errorCode(error);
  if (code !== 'EPROTO' && !code.startsWith('ERR_SSL_')) return error;
  if (NO_TLS.test(message)) {
    const text =
      "This process uses TLS, but the peer doesn't. Use the same security.mode on both sides, and check that another program isn't listening on that port.";
    return new LabError('ERR_WRONG_MODE', text, { cause: error });
  }
  if (WRONG_KEY.test(message)) {
    const text = 'The TLS handshake failed because the peer has a different secret';
    return new LabError('ERR_WRONG_SECRET', text, { cause: error });
  }
  return new LabError('ERR_TLS', `TLS failed: ${message.trim()}`, { cause: error });
}
