package io.millrace.node.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.broker.InProcessConnection;
import io.millrace.client.KafkaSession;
import io.millrace.config.SaslSettings;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.security.KafkaSessions;
import io.millrace.http.rest.security.KafkaSessions.Credentials;
import io.millrace.model.Clock;
import io.millrace.net.FrameHandler;
import io.millrace.net.Loop;
import io.millrace.node.listener.AnonymousHttpClients;
import io.millrace.request.login.SaslLogin;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// The sessions of the clients of the HTTP port. Each has an [InProcessConnection], on which it logs in as a Kafka
/// client does: a name and password with PLAIN, the token of an identity provider with OAUTHBEARER.
///
/// A session is kept for further requests with the same credentials, of which only an HMAC is remembered. It ends
/// as soon as a new login with them would fail: see [HttpSession#isUsable].
final class HttpSessions implements KafkaSessions {

    private static final String HMAC = "HmacSHA256";
    private static final int MAX_SESSIONS = 10_000;
    private static final long MAX_IDLE_NS = TimeUnit.MINUTES.toNanos(1);

    /// 64 bytes in base64. The token of an identity provider has dots.
    private static final Pattern DELEGATION_TOKEN = Pattern.compile("[A-Za-z0-9+/]{86}(==)?");

    /// How clients are recognised.
    ///
    /// @param logins       the requests of clients that log in
    /// @param anonymous    those of other clients
    /// @param mayBeAnonymous the clients that need no login
    /// @param certificates the principal of a name in a certificate
    record Handlers(
            FrameHandler logins,
            FrameHandler anonymous,
            AnonymousHttpClients mayBeAnonymous,
            Function<String, KafkaPrincipal> certificates) {}

    /// @param credentials their HMAC; empty for anonymous clients
    private record Key(InetAddress address, String credentials) {}

    private final Handlers handlers;
    private final HttpSession.Cluster cluster;
    private final List<Loop> loops;
    private final Clock clock;

    /// Guarded by itself: creating one takes longer than using it.
    private final Mac mac;

    private final AtomicInteger opened = new AtomicInteger();

    /// The least recently used one is the first. Guarded by itself.
    private final Map<Key, HttpSession> sessions = new LinkedHashMap<>(16, 0.75f, true);

    /// When idle sessions were closed last. Guarded by `sessions`.
    private long lastRemovalNs;

    /// @param hmacKey random bytes
    HttpSessions(Handlers handlers, HttpSession.Cluster cluster, List<Loop> loops, Clock clock, byte[] hmacKey) {
        this.handlers = handlers;
        this.cluster = cluster;
        this.loops = loops;
        this.clock = clock;
        try {
            mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(hmacKey, HMAC));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK does not support " + HMAC, e);
        }
    }

    @Override
    public KafkaSession open(Credentials credentials) throws Problem, InterruptedException {
        var address = credentials.address().getAddress();
        var key = new Key(address, hmac(credentials));
        long nowNs = clock.monotonicNs();
        HttpSession kept;
        synchronized (sessions) {
            kept = sessions.get(key);
        }
        if (kept != null && kept.isUsable(nowNs)) return kept;
        var session = login(credentials);
        synchronized (sessions) {
            var other = sessions.get(key);
            if (other != null && other != kept) {
                session.close(); // another request of this client has logged in meanwhile
                return other;
            }
            sessions.put(key, session);
            removeIdle();
        }
        return session;
    }

    @Override
    public boolean hasLogins() {
        return handlers.mayBeAnonymous().hasLogins();
    }

    /// Closes sessions that nothing uses. A request that waits, or a member of a group, uses its session now and
    /// then.
    private void removeIdle() {
        long nowNs = clock.monotonicNs();
        if (sessions.size() <= MAX_SESSIONS && nowNs - lastRemovalNs < MAX_IDLE_NS / 4) return;
        lastRemovalNs = nowNs;
        var all = sessions.values().iterator();
        while (all.hasNext()) {
            var session = all.next();
            boolean isIdle = nowNs - session.lastUseNs() > MAX_IDLE_NS;
            if (!isIdle && sessions.size() <= MAX_SESSIONS) continue;
            session.close();
            all.remove();
        }
    }

    private HttpSession login(Credentials credentials) throws Problem, InterruptedException {
        if (!credentials.isLogin()) return anonymous(credentials);
        var authorization = credentials.authorization().split(" ", 2);
        var secret = authorization.length == 2 ? authorization[1].trim() : "";
        return switch (authorization[0].toLowerCase(Locale.ROOT)) {
            case "basic" -> {
                var session = connect(credentials, handlers.logins());
                session.login(SaslSettings.PLAIN, ("\0" + decode(secret).replaceFirst(":", "\0")).getBytes(UTF_8));
                yield session;
            }
            case "bearer" -> {
                var session = connect(credentials, handlers.logins());
                if (DELEGATION_TOKEN.matcher(secret).matches())
                    session.login(
                            SaslLogin.DELEGATION_TOKEN, Base64.getDecoder().decode(secret));
                else
                    session.login(
                            SaslSettings.OAUTHBEARER,
                            ("n,,\u0001auth=Bearer " + secret + "\u0001\u0001").getBytes(UTF_8));
                yield session;
            }
            default -> throw unauthorized("the scheme of the Authorization header is not supported");
        };
    }

    private HttpSession anonymous(Credentials credentials) throws Problem {
        if (!credentials.certificateName().isEmpty()) return connectWithCertificate(credentials);
        if (handlers.mayBeAnonymous().includes(credentials.address().getAddress()))
            return connect(credentials, handlers.anonymous());
        throw unauthorized("this cluster needs a login");
    }

    private HttpSession connect(Credentials credentials, FrameHandler handler) {
        return new HttpSession(
                InProcessConnection.open(handler, nextLoop(), clientOf(credentials)), handlers.anonymous(), cluster);
    }

    /// The user is known at once, because the first request of the session may go to another node.
    private HttpSession connectWithCertificate(Credentials credentials) throws Problem {
        KafkaPrincipal user;
        try {
            user = handlers.certificates().apply(credentials.certificateName());
        } catch (IllegalArgumentException e) {
            throw unauthorized(String.valueOf(e.getMessage()));
        }
        return new HttpSession(
                InProcessConnection.ofUser(handlers.anonymous(), nextLoop(), clientOf(credentials), user, Set.of()),
                handlers.anonymous(),
                cluster,
                () -> isUserOf(credentials.certificateName(), user));
    }

    /// The rules that map names to users can change while the node runs.
    private boolean isUserOf(String certificateName, KafkaPrincipal user) {
        try {
            return user.equals(handlers.certificates().apply(certificateName));
        } catch (IllegalArgumentException _) {
            return false; // no rule matches the name any more
        }
    }

    private Loop nextLoop() {
        return loops.get(Math.floorMod(opened.getAndIncrement(), loops.size()));
    }

    private InProcessConnection.Client clientOf(Credentials credentials) {
        return new InProcessConnection.Client(credentials.address(), credentials.certificateName(), cluster.listener());
    }

    /// Some clients, such as Python's `requests`, send ISO 8859-1 whatever the challenge asks for.
    private static String decode(String base64) throws Problem {
        try {
            var bytes = Base64.getDecoder().decode(base64);
            var text = new String(bytes, UTF_8);
            return Arrays.equals(text.getBytes(UTF_8), bytes) ? text : new String(bytes, ISO_8859_1);
        } catch (IllegalArgumentException _) {
            throw unauthorized("the Authorization header is not valid base64");
        }
    }

    static Problem unauthorized(String detail) {
        return Problem.of(
                401,
                "login required",
                detail,
                "send a name and password (curl --user NAME:PASSWORD) or a bearer token");
    }

    private String hmac(Credentials credentials) {
        if (credentials.authorization().isEmpty()
                && credentials.certificateName().isEmpty()) return "";
        var text = (credentials.authorization() + "\n" + credentials.certificateName()).getBytes(UTF_8);
        synchronized (mac) {
            return Base64.getEncoder().encodeToString(mac.doFinal(text));
        }
    }
}
