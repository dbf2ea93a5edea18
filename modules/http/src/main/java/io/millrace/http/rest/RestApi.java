package io.millrace.http.rest;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.TextTooLongException;
import io.millrace.client.UnansweredException;
import io.millrace.client.group.MemberKey;
import io.millrace.client.read.NewRecords;
import io.millrace.client.read.NodeFetches;
import io.millrace.client.read.ReadBudget;
import io.millrace.client.read.WaitPermits;
import io.millrace.client.share.ShareClient;
import io.millrace.http.rest.cluster.ActivityRoutes;
import io.millrace.http.rest.cluster.BackupRoutes;
import io.millrace.http.rest.cluster.ClusterChangeRoutes;
import io.millrace.http.rest.cluster.ClusterRoutes;
import io.millrace.http.rest.cluster.MovesRoute;
import io.millrace.http.rest.cluster.NodeSettingsRoute;
import io.millrace.http.rest.cluster.PartitionRecoveryRoute;
import io.millrace.http.rest.cluster.QuorumRoute;
import io.millrace.http.rest.cluster.QuotaRoutes;
import io.millrace.http.rest.cluster.StorageRoutes;
import io.millrace.http.rest.cluster.TransactionsRoute;
import io.millrace.http.rest.deadletter.DeadLetterRoutes;
import io.millrace.http.rest.deadletter.RedriveRoute;
import io.millrace.http.rest.group.GroupMembers;
import io.millrace.http.rest.group.GroupOffsetRoutes;
import io.millrace.http.rest.group.GroupRoutes;
import io.millrace.http.rest.group.OffsetReset;
import io.millrace.http.rest.group.OtherNodes;
import io.millrace.http.rest.group.TopicConsumersRoute;
import io.millrace.http.rest.link.LinkRoutes;
import io.millrace.http.rest.message.CancelRoute;
import io.millrace.http.rest.message.CountRoute;
import io.millrace.http.rest.message.DelayedRoutes;
import io.millrace.http.rest.message.MessageDecoding;
import io.millrace.http.rest.message.ProduceRoute;
import io.millrace.http.rest.message.ReadRoute;
import io.millrace.http.rest.message.RecordCodecs;
import io.millrace.http.rest.message.SearchRoute;
import io.millrace.http.rest.message.TransactionRoute;
import io.millrace.http.rest.metrics.FlowRoutes;
import io.millrace.http.rest.metrics.MetricsRoutes;
import io.millrace.http.rest.metrics.MetricsSources;
import io.millrace.http.rest.queue.QueueRoutes;
import io.millrace.http.rest.route.BodyMemory;
import io.millrace.http.rest.route.DryRun;
import io.millrace.http.rest.route.ListPage;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestBodies;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.http.rest.route.Route;
import io.millrace.http.rest.route.RouteTable;
import io.millrace.http.rest.route.SessionEnd;
import io.millrace.http.rest.security.AclRoutes;
import io.millrace.http.rest.security.BrowserRequests;
import io.millrace.http.rest.security.KafkaSessions;
import io.millrace.http.rest.security.KafkaSessions.Credentials;
import io.millrace.http.rest.security.TokenRoutes;
import io.millrace.http.rest.security.UserRoutes;
import io.millrace.http.rest.share.AcknowledgeRoute;
import io.millrace.http.rest.share.ReceiveRoute;
import io.millrace.http.rest.topic.TopicChangeRoutes;
import io.millrace.http.rest.topic.TopicRoutes;
import io.millrace.http.server.ClientWatch;
import io.millrace.model.metrics.MemoryAccount;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The REST API of a node: finds the `Route` of a request, and sends its response. Each request has a virtual
/// thread, so routes may block.
public final class RestApi implements HttpHandler, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RestApi.class);

    private static final int MAX_BODY_BYTES = 32 << 20;

    /// So many requests may be processed beside those that wait, even if the state of the node is at its limit.
    private static final int MIN_RUNNING = 128;

    /// Such a response is sent even if there is no memory for it. Every refusal is that small.
    private static final int MAX_SMALL_RESPONSE_BYTES = 4 << 10;

    private final KafkaSessions sessions;
    private final GroupMembers members;
    private final ShareClient shares;
    private final MetricsRoutes metrics;
    private final RouteTable routes = new RouteTable();
    private final RequestBodies bodies = new RequestBodies(MAX_BODY_BYTES);
    private final MemoryAccount account;
    private final WaitPermits waitPermits;
    private final int maxRequests;
    private final Semaphore requestPermits;

    /// @param maxRequests that may wait or be processed at once; further ones are refused
    public RestApi(
            KafkaSessions sessions,
            NodeFetches fetches,
            OtherNodes otherNodes,
            MetricsSources metrics,
            RecordCodecs codecs,
            int maxRequests) {
        this.sessions = sessions;
        this.metrics = new MetricsRoutes(metrics.own(), metrics.others());
        this.account = metrics.heap();
        this.maxRequests = maxRequests;
        this.requestPermits = new Semaphore(maxRequests);
        this.waitPermits = new WaitPermits(maxRequests - maxRequests / 10, account); // the others do not wait
        var newRecords = new NewRecords(fetches, waitPermits);
        this.shares = new ShareClient(waitPermits, metrics.heap());
        this.members = new GroupMembers(newRecords, otherNodes, metrics.heap());
        addRoutes(newRecords, codecs, new FlowRoutes(metrics));
    }

    private void addRoutes(NewRecords newRecords, RecordCodecs codecs, FlowRoutes flows) {
        Set<String> none = Set.of();
        var decoder = codecs.decoder();
        routes.add("GET", ApiDescription.NAME, none, ApiDescription::get);
        var produce = needingLeaders(new ProduceRoute(codecs.encoder()));
        routes.add("POST", "topics/{topic}/messages", ProduceRoute.PARAMETERS, produce);
        var readRoute = needingLeaders(new ReadRoute(newRecords, members, decoder));
        routes.add("GET", "topics/{topic}/messages", ReadRoute.PARAMETERS, readRoute);
        routes.add(
                "DELETE",
                "topics/{topic}/messages",
                Set.of("delayed", "dry_run", DryRun.ALLOW_LOSS),
                TopicChangeRoutes::empty);
        routes.add("GET", "topics/{topic}/search", SearchRoute.PARAMETERS, new SearchRoute(newRecords, decoder));
        routes.add("GET", "topics/{topic}/count", Set.of("offset"), CountRoute::handle);
        routes.add("GET", "topics/{topic}/consumers", none, TopicConsumersRoute::list);
        routes.add("GET", "topics/{topic}/delayed", none, DelayedRoutes::count);
        routes.add("DELETE", "topics/{topic}/delayed", DryRun.LOSS_PARAMETERS, DelayedRoutes::purge);
        routes.add("GET", "topics/{topic}/delayed/messages", DelayedRoutes.PARAMETERS, DelayedRoutes::list);
        var cancel = needingLeaders(new CancelRoute(codecs.encoder()));
        routes.add("POST", "topics/{topic}/delayed/cancel", CancelRoute.PARAMETERS, cancel);
        routes.add("GET", "topics", TopicRoutes.LIST_PARAMETERS, TopicRoutes::list);
        routes.add("POST", "topics", DryRun.PARAMETERS, TopicChangeRoutes::create);
        routes.add("GET", "topics/{topic}", none, TopicRoutes::describe);
        routes.add("PATCH", "topics/{topic}", DryRun.LOSS_PARAMETERS, TopicChangeRoutes::change);
        routes.add(
                "DELETE",
                "topics/{topic}",
                Set.of("dry_run", DryRun.ALLOW_LOSS, "erase", "erase_only", "topic_id"),
                TopicChangeRoutes::delete);
        routes.add("GET", "consumer-groups", ListPage.PARAMETERS, GroupRoutes::list);
        routes.add("GET", "consumer-groups/{group}", none, GroupRoutes::describe);
        routes.add("DELETE", "consumer-groups/{group}", DryRun.LOSS_PARAMETERS, GroupRoutes::delete);
        routes.add("DELETE", "consumer-groups/{group}/membership", Set.of("member_id"), members::leave);
        routes.add("GET", "consumer-groups/{group}/offsets", Set.of("topic", "max_ages"), GroupOffsetRoutes::list);
        routes.add("POST", "consumer-groups/{group}/offsets", none, GroupOffsetRoutes::commit);
        routes.add(
                "DELETE",
                "consumer-groups/{group}/offsets",
                Set.of("topic", "partition", "dry_run", DryRun.ALLOW_LOSS),
                GroupOffsetRoutes::delete);
        routes.add("POST", "consumer-groups/{group}/offsets/reset", DryRun.LOSS_PARAMETERS, OffsetReset::handle);
        var transact = needingLeaders(new TransactionRoute(codecs.encoder()));
        routes.add("POST", "consumer-groups/{group}/transactions", TransactionRoute.PARAMETERS, transact);
        var receive = needingLeaders(new ReceiveRoute(shares, decoder));
        routes.add("POST", "share-groups/{group}/receive", MessageDecoding.PARAMETERS, receive);
        for (var kind : AcknowledgeRoute.Kind.values())
            routes.add(
                    "POST",
                    "share-groups/{group}/" + kind.path(),
                    none,
                    needingLeaders(new AcknowledgeRoute(shares, kind)));
        routes.add("GET", "queues", ListPage.PARAMETERS, QueueRoutes::list);
        routes.add("POST", "queues", DryRun.LOSS_PARAMETERS, QueueRoutes::create);
        routes.add("GET", "queues/{queue}", none, QueueRoutes::describe);
        routes.add("PATCH", "queues/{queue}", DryRun.LOSS_PARAMETERS, QueueRoutes::change);
        routes.add("DELETE", "queues/{queue}", DryRun.LOSS_PARAMETERS, QueueRoutes::delete);
        routes.add("POST", "queues/{queue}/pause", DryRun.PARAMETERS, request -> QueueRoutes.pause(request, true));
        routes.add("POST", "queues/{queue}/resume", DryRun.PARAMETERS, request -> QueueRoutes.pause(request, false));
        routes.add("POST", "queues/{queue}/purge", DryRun.LOSS_PARAMETERS, QueueRoutes::purge);
        routes.add("POST", "queues/{queue}/redrive", none, QueueRoutes::redrive);
        routes.add("GET", "dlq", none, DeadLetterRoutes::topics);
        routes.add("GET", "dlq/{topic}", DeadLetterRoutes.PARAMETERS, DeadLetterRoutes::list);
        routes.add("POST", "dlq/{topic}/redrive", none, RedriveRoute::handle);
        routes.add("POST", "dlq/{topic}/purge", Set.of(DryRun.ALLOW_LOSS), DeadLetterRoutes::purge);
        routes.add("GET", "users", none, UserRoutes::list);
        routes.add("POST", "users", DryRun.PARAMETERS, UserRoutes::create);
        routes.add("PUT", "users/{user}", DryRun.PARAMETERS, UserRoutes::setPassword);
        routes.add("DELETE", "users/{user}", UserRoutes.DELETE_PARAMETERS, UserRoutes::delete);
        routes.add("GET", "tokens", none, TokenRoutes::list);
        routes.add("POST", "tokens", none, TokenRoutes::create);
        routes.add("POST", "tokens/{token}/renew", DryRun.PARAMETERS, TokenRoutes::renew);
        routes.add("DELETE", "tokens/{token}", DryRun.PARAMETERS, TokenRoutes::revoke);
        routes.add("GET", "acls", none, AclRoutes::list);
        routes.add("POST", "acls", DryRun.PARAMETERS, AclRoutes::create);
        routes.add("POST", "acls/enable", AclRoutes.ENABLE_PARAMETERS, AclRoutes::enable);
        routes.add("DELETE", "acls", AclRoutes.DELETE_PARAMETERS, AclRoutes::delete);
        routes.add("GET", "nodes", none, ClusterRoutes::nodes);
        routes.add("GET", "nodes/{node}/settings", none, NodeSettingsRoute::list);
        routes.add("PATCH", "nodes/{node}", DryRun.PARAMETERS, ClusterChangeRoutes::changeNode);
        routes.add("GET", "cluster", none, request -> ClusterRoutes.cluster(request, sessions.hasLogins()));
        routes.add("PATCH", "cluster", DryRun.PARAMETERS, ClusterChangeRoutes::changeCluster);
        routes.add("POST", "partitions/recover", DryRun.LOSS_PARAMETERS, PartitionRecoveryRoute::handle);
        routes.add("GET", "quorum", none, QuorumRoute::describe);
        routes.add("GET", "moves", none, MovesRoute::list);
        routes.add("GET", "quotas", none, QuotaRoutes::list);
        routes.add("PATCH", "quotas", DryRun.PARAMETERS, QuotaRoutes::change);
        routes.add("GET", "clients", Set.of("user", "topic", "all"), ActivityRoutes::clients);
        routes.add("GET", "consumer-groups/{group}/why", none, ActivityRoutes::whyGroup);
        routes.add("GET", "topics/{topic}/why", none, ActivityRoutes::whyTopic);
        routes.add("GET", "transactions", none, TransactionsRoute::list);
        routes.add("GET", "storage", none, StorageRoutes::status);
        routes.add("GET", "storage/backups", none, BackupRoutes::list);
        routes.add("POST", "storage/flush", none, BackupRoutes::flush);
        routes.add("POST", "storage/restore", none, BackupRoutes::restore);
        routes.add("POST", "storage/verify", none, StorageRoutes::verify);
        routes.add("POST", "storage/discard", Set.of(DryRun.ALLOW_LOSS), StorageRoutes::discard);
        LinkRoutes.addTo(routes);
        routes.add("GET", "metrics/history", Set.of("hours"), metrics::history);
        routes.add("GET", "metrics/topics", none, metrics::topics);
        routes.add("GET", "metrics/rates", none, flows::rates);
        routes.add("GET", "topics/{topic}/history", none, flows::topic);
        routes.add("GET", "consumer-groups/{group}/history", none, flows::group);
    }

    /// Refuses at once what would otherwise wait until its timeout, and then have an unknown outcome.
    private static Route needingLeaders(Route route) {
        return new Route() {
            @Override
            public RestResponse handle(RestRequest request) throws Problem, IOException, InterruptedException {
                if (request.kafka().lacksPeers())
                    throw Problem.of(
                            503, "not available now", "this node cannot reach other nodes", "ask another node");
                return route.handle(request);
            }

            @Override
            public boolean countsMemory() {
                return route.countsMemory();
            }
        };
    }

    /// How many requests may wait or be processed at once.
    public int maxRequests() {
        return maxRequests;
    }

    List<RouteTable.Entry> routes() {
        return routes.entries();
    }

    /// Gives up a member of a group whose client polls another node now. Does not block. Returns whether this node
    /// had it.
    ///
    /// @param member as the other node has sent it with [OtherNodes#releaseMember]
    public CompletableFuture<Boolean> releaseMember(ByteBuffer member) {
        var key = MemberKey.decode(member);
        var released = new CompletableFuture<Boolean>();
        Thread.ofVirtual().name("release of member " + key.memberId()).start(() -> {
            try {
                released.complete(members.release(key));
            } catch (InterruptedException | RuntimeException e) {
                released.completeExceptionally(e);
            }
        });
        return released;
    }

    /// What this node has measured, for another node. Does not block: with thousands of topics it takes too long
    /// for an event loop.
    ///
    /// @param request as the other node has sent it with `NodeMetrics.read`
    /// @param onRead  called on another thread; without bytes if reading has failed
    public void readMetrics(ByteBuffer request, Consumer<ByteBuffer> onRead) {
        Thread.ofVirtual().name("metrics for another node").start(() -> {
            var response = ByteBuffer.allocate(0);
            try {
                response = metrics.read(request);
            } catch (RuntimeException e) {
                LOG.error("the metrics for another node cannot be read", e);
            }
            onRead.accept(response);
        });
    }

    /// The members of share groups leave, and their requests are refused. Other requests are still served.
    @Override
    public void close() {
        shares.close();
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (!hasHeapForRequest() || !requestPermits.tryAcquire()) {
                send(exchange, RestResponse.problem(tooMany()));
                return;
            }
            try (var budget = new ReadBudget(account);
                    var memory = new BodyMemory(account)) {
                ScopedValue.where(ReadBudget.OF_REQUEST, budget).call(() -> {
                    var response = withinMemory(exchange, respond(exchange, memory), memory);
                    send(exchange, response);
                    return response;
                });
            } finally {
                requestPermits.release();
            }
        }
    }

    /// Requests that do not wait for messages end soon, so their threads are not charged.
    private boolean hasHeapForRequest() {
        long running = (long) maxRequests - requestPermits.availablePermits() - waitPermits.waiting();
        return running < MIN_RUNNING || !account.isFullWith(running * WaitPermits.REQUEST_BYTES);
    }

    private RestResponse respond(HttpExchange exchange, BodyMemory memory) throws IOException {
        try {
            BrowserRequests.check(exchange);
            var uri = exchange.getRequestURI();
            var match = routes.find(exchange.getRequestMethod(), pathOf(exchange));
            var query = RestRequest.parseQuery(uri.getRawQuery() == null ? "" : uri.getRawQuery());
            if (isHead(exchange)) query.keySet().removeAll(ReadRoute.PARAMETERS_WITH_EFFECT);
            var session = sessions.open(Credentials.of(exchange));
            BrowserRequests.checkName(exchange);
            // a GET may wait for long, and must not hold a body meanwhile
            var body = isRead(exchange) ? new byte[0] : bodies.read(exchange, memory);
            var request = new RestRequest(
                    session,
                    match.parameters(),
                    query,
                    exchange.getRequestHeaders(),
                    ByteBuffer.wrap(body),
                    ClientWatch.of(exchange)::start,
                    () -> orLoginRefusal(SessionEnd.closed(), exchange),
                    memory);
            var route = match.entry();
            if (route.route().countsMemory()) return run(route, request, exchange);
            if (isRead(exchange)) memory.add(route.responseSize().expectedBytes(account));
            else memory.addValuesOf(body);
            var response = run(route, request, exchange);
            if (!ReadBudget.current().hasMessages())
                route.responseSize().onResponse(response.body().remaining());
            return response;
        } catch (Problem problem) {
            return RestResponse.problem(problem);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return RestResponse.problem(Problem.of(new Failure.Stopping()));
        } catch (TextTooLongException e) {
            return RestResponse.problem(Problem.invalid(String.valueOf(e.getMessage()), ""));
        } catch (RuntimeException e) {
            LOG.error("{} {} failed", exchange.getRequestMethod(), exchange.getRequestURI(), e);
            return RestResponse.problem(Problem.of(
                    500, "internal error", "the request failed unexpectedly", "the log of the node says why"));
        }
    }

    /// If a request fails because its login has ended meanwhile, it gets status 401, whichever step has noticed.
    private RestResponse run(RouteTable.Entry route, RestRequest request, HttpExchange exchange)
            throws Problem, IOException, InterruptedException {
        Problem problem;
        try {
            request.kafka().requireOpen(); // the body may have taken long
            return route.handle(request);
        } catch (Problem e) {
            problem = e;
        } catch (ClientException e) {
            problem = e.failure() instanceof Failure.SessionEnded ? SessionEnd.closed() : Problem.of(e.failure());
        } catch (UnansweredException e) {
            var detail = "the cluster did not answer: " + e.getMessage();
            problem = isRead(exchange)
                    ? Problem.unansweredRead(detail)
                    : Problem.unanswered(detail, request.headers().containsKey(Problem.IDEMPOTENCY_KEY));
        }
        throw problem.status() == 503 || problem.status() == 504 ? orLoginRefusal(problem, exchange) : problem;
    }

    /// A session also closes while its credentials are valid, so only another login tells whether they still are.
    private Problem orLoginRefusal(Problem problem, HttpExchange exchange) throws InterruptedException {
        try {
            var _ = sessions.open(Credentials.of(exchange));
            return problem;
        } catch (Problem refusal) {
            if (refusal.status() != 401) return problem;
            return problem.status() == 504 && !isRead(exchange)
                    ? Problem.unansweredAtEndOfLogin()
                    : Problem.of(new Failure.SessionEnded());
        }
    }

    private static String pathOf(HttpExchange exchange) {
        return exchange.getRequestURI().getRawPath().substring(RouteTable.PATH.length());
    }

    private static boolean isHead(HttpExchange exchange) {
        return exchange.getRequestMethod().equals("HEAD");
    }

    private static boolean isRead(HttpExchange exchange) {
        return exchange.getRequestMethod().equals("GET") || isHead(exchange);
    }

    /// A response counts until the client has read it. A change is always reported, and the memory for messages
    /// was reserved before. A response that is made while it is sent keeps all memory of its request.
    private static RestResponse withinMemory(HttpExchange exchange, RestResponse response, BodyMemory memory) {
        int bytes = response.body().remaining();
        if (bytes == 0) return response;
        var budget = ReadBudget.current();
        if (!isRead(exchange) || budget.hasMessages() || bytes <= MAX_SMALL_RESPONSE_BYTES) memory.keep(bytes);
        else if (!memory.tryKeep(bytes)) {
            var streamed = response.streamed();
            if (streamed != null) streamed.close();
            return RestResponse.problem(Problem.of(new Failure.NoMemory()));
        }
        budget.close();
        return response;
    }

    private void send(HttpExchange exchange, RestResponse response) throws IOException {
        response.setHeaders(exchange);
        var headers = exchange.getResponseHeaders();
        if (response.status() == 401) headers.set("WWW-Authenticate", BrowserRequests.challenge(exchange));
        if (response.status() == 405) headers.set("Allow", routes.methodsOf(pathOf(exchange)));
        var streamed = response.streamed();
        if (streamed != null) {
            try (streamed) {
                exchange.sendResponseHeaders(response.status(), 0);
                if (!isHead(exchange)) streamed.writeTo(exchange.getResponseBody());
                exchange.getResponseBody().close();
            }
            return;
        }
        response.sendBody(exchange);
    }

    private static Problem tooMany() {
        return Problem.of(503, "busy", "this node has too many requests", "retry later, or ask another node");
    }
}
