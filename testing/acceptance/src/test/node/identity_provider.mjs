// An OpenID Connect server that issues signed tokens to applications: identity_provider.mjs CERTIFICATE_AND_KEY [CONSOLE]
//
// It prints `listening PORT`. There are two issuers, https://127.0.0.1:PORT and the same with /other. Each client may
// fetch tokens, with its id as the secret. The id `stranger` gets them for the audience `shop` instead of `kafka`,
// and those of `hasty` expire after eight seconds. The input line `replace` replaces the keys; then it prints `rotated`.
//
// People log in to the client `console` at the URL CONSOLE, with any name. The input line `groups NAME GROUP...` sets
// the groups of a person or an application; then it prints `grouped`.
import { generateKeyPairSync } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { createInterface } from 'node:readline';
import Provider from 'oidc-provider';
import { consoleClient, groups, loginPage, peopleSettings, peopleFeatures } from './people.mjs';

const CLIENTS = ['orders-app', 'stranger', 'hasty'];

function resourceServer(context, resource, client) {
  return {
    audience: client.clientId === 'stranger' ? 'shop' : 'kafka',
    accessTokenFormat: 'jwt',
    accessTokenTTL: client.clientId === 'hasty' ? 8 : 3600,
    scope: '',
  };
}

function provider(issuer, keys) {
  return new Provider(issuer, {
    ...peopleSettings,
    extraTokenClaims: (context, token) => ({ groups: groups.get(token.clientId) }),
    jwks: { keys },
    clients: CLIENTS.map((id) => ({
      client_id: id,
      client_secret: id,
      grant_types: ['client_credentials'],
      redirect_uris: [],
      response_types: [],
    })).concat(process.argv.slice(3).map(consoleClient)),
    features: {
      ...peopleFeatures,
      clientCredentials: { enabled: true },
      devInteractions: { enabled: false },
      resourceIndicators: {
        enabled: true,
        defaultResource: (context, client) => (client.clientId === 'console' ? undefined : 'https://kafka.example.org'),
        getResourceServerInfo: resourceServer,
      },
    },
  });
}

let rotations = 0;
let handlers;

function useNewKeys(url) {
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const keys = [{ ...privateKey.export({ format: 'jwk' }), kid: `key-${rotations++}`, use: 'sig', alg: 'RS256' }];
  const main = provider(url, keys);
  main.use(loginPage(main));
  handlers = { '': main.callback(), '/other': provider(`${url}/other`, keys).callback() };
}

const pem = readFileSync(process.argv[2]);
const server = createServer({ key: pem, cert: pem }, (request, response) => {
  const prefix = request.url.startsWith('/other/') ? '/other' : '';
  request.originalUrl = request.url;
  request.url = request.url.slice(prefix.length);
  handlers[prefix](request, response);
});
server.listen(0, '127.0.0.1', () => {
  const { port } = server.address();
  const url = `https://127.0.0.1:${port}`;
  useNewKeys(url);
  createInterface({ input: process.stdin }).on('line', (line) => {
    const [command, name, ...names] = line.split(' ');
    if (command === 'groups') groups.set(name, names);
    else useNewKeys(url);
    console.log(command === 'groups' ? `grouped ${name}` : 'rotated');
  });
  console.log('listening', port);
});
