// What identity_provider.mjs needs for people in a browser. It has its own pages, because those of the library load
// fonts from the internet.

export const groups = new Map();

export const consoleClient = (url) => ({
  client_id: 'console',
  client_secret: 'console-secret',
  grant_types: ['authorization_code', 'refresh_token'],
  redirect_uris: [url],
  post_logout_redirect_uris: [url],
});

export const peopleSettings = {
  pkce: { required: () => true },
  claims: { openid: ['sub'], profile: ['groups'] },
  conformIdTokenClaims: false,
  findAccount: (context, sub) => ({ accountId: sub, claims: () => ({ sub, groups: groups.get(sub) }) }),
  issueRefreshToken: () => true,
  rotateRefreshToken: true,
  ttl: { IdToken: (context, token) => (token.available.sub === 'hasty' ? 8 : 3600) },
  renderError: (context, error) => { context.body = error; },
};

export const peopleFeatures = {
  revocation: { enabled: true },
  rpInitiatedLogout: {
    logoutSource: (context, form) => {
      context.body = `${form}<button form="op.logoutForm" name="logout" value="yes">Sign out</button>`;
    },
  },
};

export const loginPage = (provider) => async (context, next) => {
  if (!context.path.startsWith('/interaction/')) return next();
  const accountId = context.query.person;
  if (!accountId) {
    context.body = '<form><input name="person"><button>Continue</button></form>';
    return;
  }
  const grant = new provider.Grant({ accountId, clientId: 'console' });
  grant.addOIDCScope('openid profile');
  const result = { login: { accountId }, consent: { grantId: await grant.save() } };
  context.redirect(await provider.interactionResult(context.req, context.res, result));
};
