package io.millrace.sim.cluster;

import io.millrace.metadata.image.PartitionState;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.Split;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.LinkSpec;
import io.millrace.model.link.LinkStatus;
import io.millrace.model.link.NamePatterns;
import io.millrace.model.link.SourceConfig;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import io.millrace.sim.client.PartitionContents;
import io.millrace.sim.client.ProducerSession;
import io.millrace.sim.client.SiteAdmin;
import io.millrace.sim.client.SiteClient;
import io.millrace.sim.client.SiteMember;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/// One cluster of [TestSites]. Its methods wait for their results, and fail on errors. `client` and `admin` do
/// neither.
public final class TestSite {

    private static final int PATIENCE_MS = 30_000;
    private static final int TRANSACTION_TIMEOUT_MS = 600_000;

    public final Site site;
    public final SiteClient client;
    public final SiteAdmin admin;
    private final TestSites sites;

    public TestSite(TestSites sites, Site site) {
        this.sites = sites;
        this.site = site;
        client = new SiteClient(site, PATIENCE_MS);
        admin = new SiteAdmin(new SiteClient(site, PATIENCE_MS));
    }

    /// @param settings as `name=value`
    public void createTopic(String name, int partitions, String... settings) {
        var values = Arrays.stream(settings)
                .map(setting -> setting.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        sites.ok(admin.createTopic(name, partitions, Math.min(3, site.size()), values));
    }

    /// The answer, which may be a refusal.
    public LinkAnswer ask(LinkRequest request) {
        return Objects.requireNonNull(sites.await(admin.link(request)).found(), "no node has answered");
    }

    public LinkAnswer run(LinkRequest request) {
        return sites.ok(admin.link(request));
    }

    /// Creates a link for all topics and groups.
    public void link(String name, TestSite source, String prefix) {
        run(new LinkRequest.Create(
                name, LinkSpec.of(source.site.bootstrap(), NamePatterns.ALL, prefix), SourceConfig.NONE, false));
    }

    public LinkStatus status(String link) {
        return ((LinkAnswer.Statuses) run(new LinkRequest.Describe(link)))
                .links()
                .getFirst();
    }

    /// Writes one batch, see [SiteClient#batch], and returns its offset.
    public long write(String topic, int partition, String... records) {
        return sites.ok(client.produce(topic, partition, client.batch(records).build(), null))
                .baseOffset();
    }

    public long write(ProducerSession producer, String topic, int partition, String... records) {
        return sites.ok(producer.send(client, topic, partition, records)).baseOffset();
    }

    public Errors tryWrite(String topic, int partition, String... records) {
        return sites.await(
                        client.produce(topic, partition, client.batch(records).build(), null))
                .error();
    }

    /// @param transactionalId null for a producer that is only idempotent
    public ProducerSession producer(@Nullable String transactionalId) {
        return sites.ok(ProducerSession.open(client, transactionalId, TRANSACTION_TIMEOUT_MS));
    }

    public void endTransaction(ProducerSession producer, boolean isCommit) {
        sites.ok(producer.endTransaction(client, isCommit));
    }

    /// What a `read_committed` consumer gets.
    public List<String> read(String topic, int partition) {
        return List.copyOf(contents(topic, partition, IsolationLevel.READ_COMMITTED)
                .records()
                .values());
    }

    public PartitionContents contents(String topic, int partition, IsolationLevel isolation) {
        return sites.ok(PartitionContents.read(client, topic, partition, isolation));
    }

    /// The bytes of all batches, to compare.
    public List<ByteBuffer> batches(String topic, int partition) {
        return contents(topic, partition, IsolationLevel.READ_UNCOMMITTED).batches().stream()
                .map(RecordBatch::bytes)
                .toList();
    }

    public long startOffset(String topic, int partition) {
        return sites.ok(client.listOffset(topic, partition, ListOffsetsRequest.EARLIEST_TIMESTAMP))
                .offset();
    }

    public long endOffset(String topic, int partition) {
        return sites.ok(client.listOffset(topic, partition, ListOffsetsRequest.LATEST_TIMESTAMP))
                .offset();
    }

    public void commit(String group, String topic, int partition, long offset) {
        sites.ok(client.commit(group, topic, partition, offset));
    }

    /// -1 if there is none.
    public long committed(String group, String topic, int partition) {
        return sites.ok(client.committed(group, topic, partition));
    }

    /// A member that gives up each request after some seconds.
    public SiteMember member(SiteMember.Kind kind, String group, String topic) {
        return new SiteMember(new SiteClient(site, 4_000), kind, group, topic);
    }

    /// Waits until a new member is in its group.
    public SiteMember join(SiteMember.Kind kind, String group, String topic) {
        var member = member(kind, group, topic);
        sites.untilEquals(Errors.NONE, () -> sites.await(member.join()));
        return member;
    }

    /// Sends any request once.
    @SuppressWarnings("TypeParameterUnusedInFormals") // the caller knows the response type
    public <R extends ApiMessage> R send(int node, ApiMessage request, int version) {
        var response = new Promise<Optional<R>>();
        client.kafka
                .loop()
                .execute(() -> client.kafka
                        .<R>send(client.kafka.node(node), request, version, PATIENCE_MS)
                        .thenAccept(response::complete));
        return sites.await(response).orElseThrow();
    }

    public void growInOrder(String topic, int partitions) {
        sites.ok(admin.setConfig(topic, "partitions.keep.order", "true"));
        sites.ok(admin.setPartitionCount(topic, partitions));
    }

    public List<Split> splits(String topic) {
        return site.image().topic(topic).orElseThrow().splits().all();
    }

    public PartitionState partition(String topic, int index) {
        return site.image().topic(topic).orElseThrow().partitions().get(index);
    }

    public void kill(int node) {
        site.host(node).kill();
    }

    public void killAll() {
        for (int node = 1; node <= site.size(); node++) kill(node);
    }

    /// Starts the nodes that are down, and waits until all are ready.
    public void restart() {
        site.start();
        sites.until("all nodes are ready", site::isReady);
    }

    /// Runs `action` on the event loop of a partition's leader.
    public void onLeader(String topic, int index, Consumer<Partition> action) {
        int leader = partition(topic, index).leader();
        var id = new PartitionId(site.image().topic(topic).orElseThrow().id(), index);
        var shard = site.shard(leader, id);
        var done = new Promise<Boolean>();
        shard.loop()
                .execute(() -> shard.find(id.topicId(), index).thenAccept(found -> {
                    action.accept(((Shard.LookupResult.Local) found).partition());
                    done.complete(true);
                }));
        sites.await(done);
        sites.runFor(10);
    }
}
