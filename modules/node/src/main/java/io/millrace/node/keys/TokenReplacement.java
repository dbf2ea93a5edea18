package io.millrace.node.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.config.ConfigValues;
import io.millrace.config.DelegationTokenSettings;
import io.millrace.config.HostPort;
import io.millrace.link.connection.LinkSecrets;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.command.TokenCommand;
import io.millrace.metadata.command.TokenCommand.AnnounceToken;
import io.millrace.metadata.command.TokenCommand.ResealedLink;
import io.millrace.metadata.command.TokenCommand.SwitchToken;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.TokenIds;
import io.millrace.metadata.layout.FieldReader;
import io.millrace.model.Promise;
import io.millrace.model.access.AuditTrail;
import io.millrace.model.access.Client;
import io.millrace.net.Loop;
import io.millrace.node.restore.BackupSecrets;
import io.millrace.node.startup.Administrator;
import io.millrace.node.startup.AdministratorFiles;
import io.millrace.node.startup.DataDirSetup;
import io.millrace.node.startup.NodeConfig;
import io.millrace.node.startup.StartupException;
import io.millrace.quorum.Quorum;
import io.millrace.quorum.peer.PeerAddresses;
import io.millrace.rpc.ClusterKey;
import io.millrace.rpc.KeyRing;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.PeerHandler;
import io.millrace.rpc.RpcCaller;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The part of a node in the replacement of the token: it responds to `millrace cluster replace-token`, and
/// switches to the next token when the metadata says so. The response to a change is its refusal, or empty.
///
/// Invariant: the node saves only the token that its metadata announces, and never returns to a token that it has
/// dropped, whatever older metadata says.
public final class TokenReplacement implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(TokenReplacement.class);

    private static final long RETRY_DELAY_NS = TimeUnit.SECONDS.toNanos(5);

    private final KeyFiles files;
    private final KeyRing keys;
    private final Quorum quorum;
    private final NodeConfig config;
    private final AuditTrail audit;

    /// Each connection has few requests, and only nodes and the command connect, so the queue needs no limit.
    private final ExecutorService thread = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().name("cluster-keys").daemon().factory(),
            new ThreadPoolExecutor.DiscardPolicy());

    public TokenReplacement(KeyFiles files, KeyRing keys, Quorum quorum, NodeConfig config, AuditTrail audit) {
        this.files = files;
        this.keys = keys;
        this.quorum = quorum;
        this.config = config;
        this.audit = audit;
    }

    /// Completes what a crash has interrupted, and from then on follows the metadata. Main thread.
    ///
    /// @return the handlers for the command's requests
    public Map<PeerApi, PeerHandler> start(Loop loop) throws StartupException {
        var image = quorum.image();
        try {
            switchIfDue(image);
            files.repair(image.accessControl());
        } catch (IOException e) {
            throw DataDirSetup.startupException(config.dataDir(), e);
        }
        if (image.properties().tokenIds().isReplacing())
            LOG.warn(
                    isReplacing()
                            ? "the old token is still accepted; to end that: millrace cluster replace-token --finish"
                            : "this node lacks the new token; on another node, repeat: millrace cluster replace-token");
        loop.execute(() -> watch(image, loop));
        return Map.of(
                PeerApi.DESCRIBE_TOKENS,
                        (caller, _) -> onOwnThread(caller, this::describe).map(TokenReport::encode),
                PeerApi.ANNOUNCE_TOKEN, this::onAnnounce,
                PeerApi.SAVE_TOKEN, this::onSave,
                PeerApi.SWITCH_TOKEN, this::onSwitch);
    }

    private void watch(ClusterImage image, Loop loop) {
        if (isSwitchDue(image)) thread.execute(() -> switchOrRetry(loop));
        quorum.imageAfter(image.index(), loop).thenAccept(later -> watch(later, loop));
    }

    private void switchOrRetry(Loop loop) {
        try {
            switchIfDue(quorum.image());
        } catch (IOException e) {
            LOG.error(
                    "this node still accepts the replaced token, because it cannot write its files: {}", e.toString());
            loop.execute(() -> loop.schedule(RETRY_DELAY_NS, () -> thread.execute(() -> switchOrRetry(loop))));
        }
    }

    private boolean isReplacing() {
        return keys.all().size() > 1;
    }

    private boolean isSwitchDue(ClusterImage image) {
        return isReplacing()
                && image.properties().tokenIds().current().equals(keys.newest().id());
    }

    private void switchIfDue(ClusterImage image) throws IOException {
        if (!isSwitchDue(image)) return;
        var former = keys.current().id();
        files.switchToNext(image.accessControl());
        keys.set(files.stored().keys());
        LOG.info(
                "the token with the id {} has replaced the token with the id {}",
                keys.current().id(),
                former);
    }

    private TokenReport describe() throws IOException {
        var image = quorum.image();
        switchIfDue(image);
        var nodes = new TreeMap<Integer, HostPort>();
        for (var node : image.nodes()) {
            var endpoint = node.endpoint(PeerAddresses.LISTENER).orElseThrow();
            nodes.put(node.id(), new HostPort(endpoint.host(), endpoint.port()));
        }
        return new TokenReport(
                keys.current().id(),
                isReplacing() ? keys.newest().id() : Uuid.ZERO_UUID,
                image.properties().tokenIds().next(),
                nodes,
                image.properties().tokenIds().recipients().stream()
                        .filter(id -> !nodes.containsKey(id))
                        .toList(),
                files.hasAuthority(),
                files.checkAdminPassword(image.accessControl()),
                dependents(image));
    }

    private TokenReport.Dependents dependents(ClusterImage image) {
        var next = image.properties().tokenIds().next();
        long ending = image.accessControl().delegationTokens().keySet().stream()
                .filter(id -> derivesDelegationTokens() && !TokenIds.isMarked(id, next))
                .count();
        return new TokenReport.Dependents(
                !image.accessControl().passwordsOfUser(Administrator.NAME).isEmpty(),
                (int) ending,
                linksWithLogins(image).stream().map(Link::name).sorted().toList(),
                BackupSecrets.in(image).stream().map(ConfigSet::name).distinct().toList(),
                image.remoteLogs().clock().backupWallMs() != 0);
    }

    private Promise<ByteBuffer> onAnnounce(RpcCaller caller, ByteBuffer request) {
        var in = new FieldReader(request);
        var command = new AnnounceToken(in.uuid(), in.uuid(), in.list(in::number));
        return submit(caller, command, command.id(), command.recipients());
    }

    private Promise<ByteBuffer> onSave(RpcCaller caller, ByteBuffer request) {
        var next = ClusterKey.parse(new FieldReader(request).text());
        return onOwnThread(caller, () -> save(next)).map(UTF_8::encode);
    }

    private String save(ClusterKey next) {
        var image = quorum.image();
        try {
            switchIfDue(image);
            if (keys.all().contains(next)) return "";
            if (files.stored().knows(next)) return "the cluster has had this token before";
            if (!image.properties().tokenIds().next().equals(next.id()))
                return "its metadata does not announce this token";
            files.saveNext(next);
        } catch (IOException e) {
            return "it cannot write its files: " + e;
        }
        keys.set(files.stored().keys());
        LOG.info("saved the token with the id {}, which is to replace the token in use", next.id());
        return "";
    }

    private Promise<ByteBuffer> onSwitch(RpcCaller caller, ByteBuffer request) {
        var in = new FieldReader(request);
        var id = in.uuid();
        var nodes = in.list(in::number);
        boolean replacesAdminPassword = in.flag();
        var next = keys.newest();
        if (!next.id().equals(id)) return Promise.completed(UTF_8.encode("it does not have this token"));
        return onOwnThread(
                        caller,
                        () -> new SwitchToken(
                                id,
                                nodes,
                                linksWithLogins(quorum.image()).stream()
                                        .flatMap(link -> reseal(link).stream())
                                        .toList(),
                                replacesAdminPassword ? AdministratorFiles.change(KeyFiles.adminPassword(next)) : null,
                                derivesDelegationTokens()))
                .flatMap(command -> submit(caller, command, id, nodes));
    }

    /// Empty for a login that could not be decrypted before either.
    private Optional<ResealedLink> reseal(Link link) {
        var secrets = new LinkSecrets(keys);
        var sealed = link.source().sealedConfig();
        return secrets.open(sealed, link.id())
                .map(login -> new ResealedLink(link.id(), sealed, secrets.seal(login, link.id(), Uuid.randomUuid())));
    }

    private static List<Link> linksWithLogins(ClusterImage image) {
        return image.links().all().stream()
                .filter(link -> !link.source().sealedConfig().isEmpty())
                .toList();
    }

    private boolean derivesDelegationTokens() {
        return DelegationTokenSettings.secretKey(ConfigValues.of(config.layers().startup()))
                .isEmpty();
    }

    private Promise<ByteBuffer> submit(RpcCaller caller, TokenCommand command, Uuid id, List<Integer> nodes) {
        var connection = caller.connection();
        var client = new Client(
                "ClusterToken", connection.remoteAddress().getAddress().getHostAddress());
        return quorum.submitWithRetries(command, connection.loop()).map(response -> {
            var refused = response instanceof Refused refusal ? refusal : null;
            var names = Stream.concat(
                    Stream.of("cluster token " + id), nodes.stream().map(node -> "node " + node));
            audit.log(new AuditTrail.Entry(
                    client,
                    "millrace-cli",
                    command instanceof AnnounceToken ? "BeginTokenReplacement" : "FinishTokenReplacement",
                    names.toList(),
                    true,
                    refused == null ? List.of() : List.of(refused.code().name())));
            return UTF_8.encode(refused == null ? "" : refused.message());
        });
    }

    /// A failure closes the caller's connection.
    private <T> Promise<T> onOwnThread(RpcCaller caller, Callable<T> work) {
        var connection = caller.connection();
        var promise = new Promise<T>();
        thread.execute(() -> {
            try {
                var result = work.call();
                connection.loop().execute(() -> promise.complete(result));
            } catch (Exception e) {
                LOG.error("cannot take part in the replacement of the token", e);
                connection.loop().execute(() -> connection.close(e.toString()));
            }
        });
        return promise;
    }

    @Override
    public void close() {
        thread.close();
    }
}
