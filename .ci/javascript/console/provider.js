// An OpenID Connect provider that signs in one user. OidcRoutesTest covers hostile tokens and callbacks.
import {createHash, generateKeyPairSync, sign} from 'node:crypto';
import {once} from 'node:events';
import {createServer} from 'node:http';
import {text} from 'node:stream/consumers';

const encode = json => Buffer.from(JSON.stringify(json)).toString('base64url');

/** Returns `{url, claims}`. The claims go into the next token. The server ends with the process. */
export async function startProvider() {
  const {publicKey, privateKey} = generateKeyPairSync('rsa', {modulusLength: 2048});
  const provider = {claims: {}};
  let attempt;

  function redeem(form) {
    if (createHash('sha256').update(form.get('code_verifier')).digest('base64url') !== attempt.code_challenge)
      return {error: 'invalid_grant'};
    const exp = Math.floor(Date.now() / 1000) + 3600;
    const signed = `${encode({alg: 'RS256'})}.${encode({iss: provider.url, aud: attempt.client_id, nonce: attempt.nonce, exp, ...provider.claims})}`;
    return {id_token: `${signed}.${sign('sha256', Buffer.from(signed), privateKey).toString('base64url')}`};
  }

  const server = createServer(async (request, response) => {
    const {url} = provider;
    const {pathname, searchParams} = new URL(request.url, url);
    if (pathname === '/authorize') {
      attempt = Object.fromEntries(searchParams);
      const callback = `${attempt.redirect_uri}?${new URLSearchParams({code: 'code', state: attempt.state})}`;
      return response.setHeader('Content-Type', 'text/html').end(`<a href="${callback}">Continue</a>`);
    }
    response.setHeader('Content-Type', 'application/json').end(
      JSON.stringify(
        pathname === '/token'
          ? redeem(new URLSearchParams(await text(request)))
          : pathname === '/keys'
            ? {keys: [publicKey.export({format: 'jwk'})]}
            : {
                issuer: url,
                jwks_uri: url + '/keys',
                authorization_endpoint: url + '/authorize',
                token_endpoint: url + '/token',
              },
      ),
    );
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  // For browsers, this name is another site than the console's, so SameSite cookies apply as in production.
  return Object.assign(provider, {url: `http://localhost:${server.address().port}`});
}
