package io.millrace.http.rest.group;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.client.KafkaSession;
import io.millrace.client.group.GroupMember;
import io.millrace.client.group.MemberKey;
import io.millrace.client.read.MessageSource;
import io.millrace.client.read.NewRecords;
import io.millrace.client.read.StoredMessage;
import io.millrace.client.read.Wakeup;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.model.metrics.MemoryAccount;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;

/// The members of consumer groups whose clients poll this node over HTTP. A client names its member by a parameter
/// or a cookie. One that does neither gets the member that its address has used before and that no poll uses now.
public final class GroupMembers {

    private static final int MAX_MEMBERS = 20_000;

    /// The heap of a member with its thread.
    private static final long MEMBER_BYTES = 8_000;

    private static final String COOKIE = "millrace-member";
    private static final Pattern ID = Pattern.compile("[A-Za-z0-9._-]{1,100}");

    /// A member and who uses it. Guarded by `members`.
    private static final class Entry {

        private final GroupMember member;
        private final Wakeup heartbeat = new Wakeup();
        private int polls;
        private long lastPollNs;

        Entry(GroupMember member) {
            this.member = member;
        }
    }

    private final MemoryAccount heap;
    private final NewRecords newRecords;
    private final OtherNodes otherNodes;
    private final Map<MemberKey, Entry> members = new HashMap<>();

    public GroupMembers(NewRecords newRecords, OtherNodes otherNodes, MemoryAccount heap) {
        this.heap = heap;
        heap.track(this::usedBytes);
        this.newRecords = newRecords;
        this.otherNodes = otherNodes;
    }

    /// The messages of the member that the request names. It must be closed.
    ///
    /// @param isStream whether the member leaves when the source is closed; otherwise its client may poll again
    public MessageSource open(
            RestRequest request, String group, String topic, GroupMember.Options options, boolean isStream)
            throws Problem, InterruptedException {
        var kafka = request.kafka();
        var user = kafka.user();
        var id = memberId(request);
        if (!id.isEmpty()) {
            var _ = moveHere(kafka, new MemberKey(user, group, id));
        }
        synchronized (members) {
            var key = id.isEmpty() ? unusedKey(kafka, user, group, topic) : new MemberKey(user, group, id);
            var entry = members.get(key);
            if (entry == null) {
                if (members.size() >= MAX_MEMBERS || !heap.admits(usedBytes(), MEMBER_BYTES))
                    throw Problem.of(503, "busy", "this node has too many members of groups", "ask another node");
                entry = new Entry(new GroupMember(key, topic, kafka, options));
                members.put(key, entry);
                var added = entry;
                Thread.ofVirtual().name("member " + key.memberId()).start(() -> live(added));
            }
            if (!entry.member.topic().equals(topic))
                throw Problem.of(
                        409,
                        "member of another topic",
                        "member %s reads topic %s".formatted(key.memberId(), entry.member.topic()),
                        "use another member_id for topic " + topic);
            entry.polls++;
            return new GroupSource(entry, kafka, options, isStream);
        }
    }

    /// Any thread may call it without the lock, and may then see an earlier count.
    private long usedBytes() {
        return members.size() * MEMBER_BYTES;
    }

    /// What the client calls its member; empty if it leaves that to this node.
    private static String memberId(RestRequest request) throws Problem {
        var id = request.option("member_id").orElse(cookie(request.header("Cookie")));
        if (!id.isEmpty() && !ID.matcher(id).matches())
            throw Problem.invalid(
                    "member_id has other characters than letters, digits, '.', '_' and '-', or more than 100", "");
        return id;
    }

    /// `DELETE /api/v1/consumer-groups/{group}/membership`: the client has done its work, also that with the
    /// messages of its last poll. Others get its partitions at once.
    public RestResponse leave(RestRequest request) throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        var group = request.parameter("group");
        var id = memberId(request);
        if (id.isEmpty())
            throw Problem.invalid(
                    "the request does not say which member leaves", "send the member_id of a response, or its cookie");
        var key = new MemberKey(kafka.user(), group, id);
        if (!release(key) && !moveHere(kafka, key))
            throw Problem.of(404, "no such member", "group %s has no member %s of yours".formatted(group, id), "");
        GroupMember.leave(key, kafka);
        return RestResponse.json(
                200,
                out -> out.startObject()
                        .field("group_id", group)
                        .field("member_id", id)
                        .endObject());
    }

    /// If the client has polled another node before, that node gives up the member. Returns whether this or another
    /// node has had it.
    private boolean moveHere(KafkaSession kafka, MemberKey key) throws InterruptedException {
        synchronized (members) {
            if (members.containsKey(key)) return true;
        }
        for (var node : kafka.image().nodes()) {
            boolean isOther = node.isServing() && node.id() != kafka.nodeId();
            if (isOther && otherNodes.releaseMember(node.id(), key.encode())) return true;
        }
        return false;
    }

    /// Gives up a member whose client polls another node now. Returns whether there is one.
    public boolean release(MemberKey key) throws InterruptedException {
        Entry entry;
        synchronized (members) {
            entry = members.remove(key);
        }
        if (entry == null) return false;
        entry.member.release();
        entry.heartbeat.wake();
        return true;
    }

    private MemberKey unusedKey(KafkaSession kafka, String user, String group, String topic) {
        var client = String.join(
                "\n", "node " + kafka.nodeId(), user, kafka.address().getHostAddress(), topic);
        for (int i = 0; ; i++) {
            var id = UUID.nameUUIDFromBytes((client + "\n" + i).getBytes(UTF_8)).toString();
            var key = new MemberKey(user, group, id);
            var entry = members.get(key);
            if (entry == null || entry.polls == 0) return key;
        }
    }

    private static String cookie(String header) {
        for (var each : header.split(";", -1)) {
            var pair = each.trim().split("=", 2);
            if (pair.length == 2 && pair[0].equals(COOKIE)) return pair[1];
        }
        return "";
    }

    /// The value of the header `Set-Cookie` with which the client finds its member again.
    public static String setCookie(String memberId) {
        return "%s=%s; Max-Age=%d; HttpOnly; SameSite=Strict"
                .formatted(COOKIE, memberId, GroupMember.SESSION.toSeconds());
    }

    /// Sends heartbeats until the client has not polled for [GroupMember#SESSION].
    private void live(Entry entry) {
        try {
            while (!removeIfExpired(entry)) {
                entry.heartbeat.await(entry.member.heartbeatInterval());
                entry.member.keepAlive();
            }
            entry.member.leave();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean removeIfExpired(Entry entry) {
        synchronized (members) {
            boolean isRemoved = members.get(entry.member.key()) != entry;
            boolean isExpired =
                    entry.polls == 0 && System.nanoTime() - entry.lastPollNs >= GroupMember.SESSION.toNanos();
            if (isExpired && !isRemoved) members.remove(entry.member.key());
            return isExpired || isRemoved;
        }
    }

    private final class GroupSource implements MessageSource {

        private final Entry entry;
        private final KafkaSession kafka;
        private final GroupMember.Options options;
        private final boolean isStream;

        /// The first offsets of the last poll, by partition. The messages themselves can take 4 MiB, and a stream may
        /// wait for long.
        private final Map<Integer, Long> firstOffsets = new HashMap<>();

        GroupSource(Entry entry, KafkaSession kafka, GroupMember.Options options, boolean isStream) {
            this.entry = entry;
            this.kafka = kafka;
            this.options = options;
            this.isStream = isStream;
        }

        @Override
        public List<StoredMessage> poll(int max, Duration timeout) throws IOException, InterruptedException {
            firstOffsets.clear();
            var messages = entry.member.poll(kafka, options, max, timeout, newRecords);
            for (var message : messages) firstOffsets.putIfAbsent(message.partition(), message.offset());
            return messages;
        }

        @Override
        public Map<Integer, Long> nextOffsets() {
            return entry.member.nextOffsets();
        }

        @Override
        public String memberId() {
            return entry.member.key().memberId();
        }

        @Override
        public void onLost() {
            entry.member.onLost(firstOffsets);
        }

        @Override
        public void close() {
            synchronized (members) {
                entry.polls--;
                entry.lastPollNs = System.nanoTime();
                if (isStream && entry.polls == 0) members.remove(entry.member.key(), entry);
            }
            if (isStream) entry.heartbeat.wake();
        }
    }
}
