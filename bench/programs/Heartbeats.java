import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Generates the heartbeats of many groups with four members each: `Heartbeats BOOTSTRAP TOPIC PROTOCOL GROUPS
/// INTERVAL_MS CONNECTIONS`, where PROTOCOL is `classic` or `consumer`.
///
/// First all members join, and a line of JSON is printed. Members send heartbeats as soon as they have joined.
/// Each line of standard input is a number of seconds; the result is a line of JSON about the heartbeats of that
/// time. Requests are encoded once, and members share connections, so this program needs little CPU compared
/// with a broker.
class Heartbeats {

    private static final int MEMBERS = 4;
    private static final int PARALLEL_JOINS = 100;
    private static final long JOIN_TIMEOUT_NS = 120_000_000_000L;

    private final InetSocketAddress address;
    private final String topic;
    private final boolean isClassic;
    private final int groups;
    private final long intervalNs;
    private final ConcurrentLinkedQueue<ByteBuffer> joined = new ConcurrentLinkedQueue<>();

    private Heartbeats(String[] args) {
        var hostPort = args[0].split(":", -1);
        address = new InetSocketAddress(hostPort[0], Integer.parseInt(hostPort[1]));
        topic = args[1];
        isClassic = args[2].equals("classic");
        groups = Integer.parseInt(args[3]);
        intervalNs = Long.parseLong(args[4]) * 1_000_000;
    }

    public static void main(String[] args) throws Exception {
        var program = new Heartbeats(args);
        // First, because Millrace refuses a heartbeat over an older connection than the member has used before.
        var joinConnections = new ArrayList<Rpc>();
        for (int i = 0; i < PARALLEL_JOINS * MEMBERS; i++) joinConnections.add(new Rpc(program.address));
        var sender =
                new HeartbeatSender(program.joined, program.intervalNs, program.address, Integer.parseInt(args[5]));
        Thread.ofPlatform().daemon().start(sender::run);
        long beganNs = System.nanoTime();
        program.join(joinConnections);
        System.out.printf("{\"setup_s\": %.3f}%n", (System.nanoTime() - beganNs) / 1e9);
        var runs = new Scanner(System.in);
        while (runs.hasNext()) System.out.println(sender.during(runs.nextDouble()));
        System.exit(0);
    }

    // ---- joining: the members of a group run on separate threads, since they wait for each other

    private void join(List<Rpc> connections) throws Exception {
        findCoordinator();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var tasks = new ArrayList<Callable<Void>>();
            for (int i = 0; i < PARALLEL_JOINS; i++) {
                int firstGroup = i;
                var ofMembers = connections.subList(i * MEMBERS, (i + 1) * MEMBERS);
                tasks.add(() -> joinGroups(firstGroup, ofMembers));
            }
            for (var task : threads.invokeAll(tasks)) task.get();
        }
    }

    /// The first FindCoordinator request creates the topic `__consumer_offsets`.
    private void findCoordinator() throws IOException {
        var rpc = new Rpc(address);
        short code;
        do {
            var request = new FindCoordinatorRequestData().setCoordinatorKeys(List.of("group-0"));
            FindCoordinatorResponseData response = rpc.call(ApiKeys.FIND_COORDINATOR, 4, request);
            code = response.coordinators().getFirst().errorCode();
        } while (Group.isRetriable(Errors.forCode(code)));
        rpc.close();
    }

    /// Joins one group after the other. Each member has its own connection, because a join blocks the connection.
    private Void joinGroups(int firstGroup, List<Rpc> connections) throws Exception {
        for (int number = firstGroup; number < groups; number += PARALLEL_JOINS) {
            var group = new Group("group-" + number);
            try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
                var members = new ArrayList<Callable<ByteBuffer>>();
                for (var rpc : connections) members.add(() -> isClassic ? group.joinClassic(rpc) : group.join(rpc));
                for (var member : threads.invokeAll(members)) joined.add(member.get());
            }
        }
        for (var rpc : connections) rpc.close();
        return null;
    }

    /// A group whose members join. It is stable when all members have the same epoch.
    private final class Group {

        private final String name;
        private final List<Integer> epochs = new ArrayList<>();
        private final long deadlineNs = System.nanoTime() + JOIN_TIMEOUT_NS;

        Group(String name) {
            this.name = name;
            for (int i = 0; i < MEMBERS; i++) epochs.add(-1 - i);
        }

        private int joinedMembers;

        private synchronized int nextMember() {
            return joinedMembers++;
        }

        private synchronized boolean isStable(int index, int epoch) {
            if (System.nanoTime() - deadlineNs > 0)
                throw new IllegalStateException(name + " does not become stable: " + epochs);
            epochs.set(index, epoch);
            return epochs.stream().distinct().count() == 1;
        }

        /// Joins, and returns the encoded heartbeat request of the member.
        ByteBuffer join(Rpc rpc) throws IOException {
            int index = nextMember();
            var member = Uuid.randomUuid().toString();
            var joinRequest = new ConsumerGroupHeartbeatRequestData()
                    .setGroupId(name)
                    .setMemberId(member)
                    .setRebalanceTimeoutMs(60_000)
                    .setSubscribedTopicNames(List.of(topic))
                    .setTopicPartitions(List.of());
            int epoch = 0;
            int owned = 0;
            while (true) {
                ConsumerGroupHeartbeatResponseData response =
                        rpc.call(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, joinRequest.setMemberEpoch(epoch));
                var code = Errors.forCode(response.errorCode());
                if (code == Errors.NONE) {
                    epoch = response.memberEpoch();
                    if (response.assignment() != null) {
                        owned = 0;
                        var ownedPartitions = new ArrayList<ConsumerGroupHeartbeatRequestData.TopicPartitions>();
                        for (var one : response.assignment().topicPartitions()) {
                            owned += one.partitions().size();
                            ownedPartitions.add(new ConsumerGroupHeartbeatRequestData.TopicPartitions()
                                    .setTopicId(one.topicId())
                                    .setPartitions(one.partitions()));
                        }
                        joinRequest.setTopicPartitions(ownedPartitions);
                    }
                    if (isStable(index, owned == 1 ? epoch : -1 - index)) break;
                } else if (!isRetriable(code)) {
                    throw new IllegalStateException(name + ": " + code);
                }
                LockSupport.parkNanos(200_000_000);
            }
            return Rpc.frame(
                    ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                    1,
                    new ConsumerGroupHeartbeatRequestData()
                            .setGroupId(name)
                            .setMemberId(member)
                            .setMemberEpoch(epoch)
                            .setRebalanceTimeoutMs(-1)
                            .setSubscribedTopicNames(null)
                            .setTopicPartitions(null));
        }

        ByteBuffer joinClassic(Rpc rpc) throws IOException {
            int index = nextMember();
            var protocols = new JoinGroupRequestData.JoinGroupRequestProtocolCollection();
            protocols.add(new JoinGroupRequestData.JoinGroupRequestProtocol()
                    .setName("any")
                    .setMetadata(new byte[30]));
            var joinRequest = new JoinGroupRequestData()
                    .setGroupId(name)
                    .setSessionTimeoutMs(45_000)
                    .setRebalanceTimeoutMs(300_000)
                    .setProtocolType("bench")
                    .setProtocols(protocols);
            while (true) {
                JoinGroupResponseData response = rpc.call(ApiKeys.JOIN_GROUP, 9, joinRequest);
                var code = Errors.forCode(response.errorCode());
                if (code == Errors.MEMBER_ID_REQUIRED) joinRequest.setMemberId(response.memberId());
                if (code != Errors.NONE) {
                    if (code != Errors.MEMBER_ID_REQUIRED && !isRetriable(code))
                        throw new IllegalStateException(name + ": " + code);
                    continue;
                }
                var sync = new SyncGroupRequestData()
                        .setGroupId(name)
                        .setMemberId(response.memberId())
                        .setGenerationId(response.generationId())
                        .setProtocolType(response.protocolType())
                        .setProtocolName(response.protocolName());
                for (var member : response.members()) {
                    sync.assignments()
                            .add(new SyncGroupRequestData.SyncGroupRequestAssignment()
                                    .setMemberId(member.memberId())
                                    .setAssignment(new byte[30]));
                }
                SyncGroupResponseData synced = rpc.call(ApiKeys.SYNC_GROUP, 5, sync);
                var beat = new HeartbeatRequestData()
                        .setGroupId(name)
                        .setMemberId(response.memberId())
                        .setGenerationId(response.generationId());
                code = Errors.forCode(synced.errorCode());
                while (code == Errors.NONE) {
                    if (isStable(index, response.generationId())) return Rpc.frame(ApiKeys.HEARTBEAT, 4, beat);
                    LockSupport.parkNanos(50_000_000);
                    HeartbeatResponseData heartbeatResponse = rpc.call(ApiKeys.HEARTBEAT, 4, beat);
                    code = Errors.forCode(heartbeatResponse.errorCode());
                }
            }
        }

        private static boolean isRetriable(Errors code) {
            return switch (code) {
                case COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR -> {
                    LockSupport.parkNanos(100_000_000);
                    yield true;
                }
                default -> false;
            };
        }
    }

    // ---- heartbeats: sent by one thread at fixed times

    /// Sends the heartbeats of all members, spread evenly over the interval.
    private static final class HeartbeatSender {

        private final ConcurrentLinkedQueue<ByteBuffer> newMembers;
        private final long intervalNs;
        private final List<ByteBuffer> members = new ArrayList<>();
        private final List<AsyncConnection> connections = new ArrayList<>();
        private volatile Figures figures = new Figures();

        HeartbeatSender(
                ConcurrentLinkedQueue<ByteBuffer> newMembers,
                long intervalNs,
                InetSocketAddress address,
                int connectionCount)
                throws IOException {
            this.newMembers = newMembers;
            this.intervalNs = intervalNs;
            for (int i = 0; i < connectionCount; i++) connections.add(new AsyncConnection(address));
        }

        private static final class Figures {
            private long[] tookNs = new long[1 << 16];
            private int count;
            private int errors;
            private String firstError = "";

            void add(long ns) {
                if (count == tookNs.length) tookNs = Arrays.copyOf(tookNs, 2 * count);
                tookNs[count++] = ns;
            }
        }

        String during(double seconds) throws InterruptedException {
            figures = new Figures();
            Thread.sleep((long) (seconds * 1000));
            var now = figures;
            figures = new Figures();
            Thread.sleep(5); // until the other thread uses the new figures
            long[] sorted = Arrays.copyOf(now.tookNs, now.count);
            Arrays.sort(sorted);
            return "{\"beats\": %d, \"errors\": %d, \"first_error\": \"%s\", \"beat_p50_ms\": %.3f, \"beat_p99_ms\": %.3f}"
                    .formatted(now.count, now.errors, now.firstError, at(sorted, 50), at(sorted, 99));
        }

        private static double at(long[] sorted, int percent) {
            return sorted.length == 0 ? Double.NaN : sorted[sorted.length * percent / 100] / 1e6;
        }

        void run() {
            try {
                long roundNs = System.nanoTime();
                while (true) {
                    for (var next = newMembers.poll(); next != null; next = newMembers.poll()) members.add(next);
                    for (int i = 0; i < members.size(); i++) {
                        awaitAndRead(roundNs + intervalNs * i / members.size());
                        connections.get(i % connections.size()).send(members.get(i));
                    }
                    roundNs += intervalNs;
                    awaitAndRead(roundNs);
                }
            } catch (IOException e) {
                e.printStackTrace();
                System.exit(1);
            }
        }

        /// Reads responses until the given time.
        private void awaitAndRead(long dueNs) throws IOException {
            long leftNs = dueNs - System.nanoTime();
            while (leftNs > 0) {
                LockSupport.parkNanos(Math.min(leftNs, 1_000_000));
                for (var connection : connections) if (!connection.sentNs.isEmpty()) connection.read(figures);
                leftNs = dueNs - System.nanoTime();
            }
        }
    }

    private static final class AsyncConnection {

        /// Position of the error code after the size: correlation id, empty tagged fields, throttle time.
        private static final int CODE_AT = 4 + 1 + 4;

        private final SocketChannel channel;
        private final ByteBuffer in = ByteBuffer.allocateDirect(1 << 16);
        private final ArrayDeque<Long> sentNs = new ArrayDeque<>();

        AsyncConnection(InetSocketAddress address) throws IOException {
            channel = SocketChannel.open(address);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            channel.configureBlocking(false);
        }

        void send(ByteBuffer frame) throws IOException {
            sentNs.add(System.nanoTime());
            var bytes = frame.duplicate();
            while (bytes.hasRemaining()) channel.write(bytes);
        }

        void read(HeartbeatSender.Figures figures) throws IOException {
            if (channel.read(in) < 0) throw new IOException("the broker closed a connection");
            in.flip();
            while (in.remaining() >= 4 && in.remaining() >= 4 + in.getInt(in.position())) {
                int size = in.getInt();
                short code = in.getShort(in.position() + CODE_AT);
                in.position(in.position() + size);
                figures.add(System.nanoTime() - sentNs.remove());
                if (code == 0) continue;
                figures.errors++;
                figures.firstError = Errors.forCode(code).toString();
            }
            in.compact();
        }
    }
}
