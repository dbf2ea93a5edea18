package io.millrace.rpc;

/// The requests between nodes that are not part of the Kafka protocol. Their API keys begin at 20000, far above
/// those of Kafka.
public enum PeerApi {
    /// Exchanges identities and nonces. The first request on a connection.
    HANDSHAKE(20000),
    /// Proves to each other that both sides know the cluster key.
    AUTHENTICATE(20001),
    /// A Raft message between voters of the metadata log.
    RAFT(20010),
    /// A command for the controller, such as creating a topic.
    CONTROLLER_COMMAND(20011),
    /// The committed metadata after an index. A long poll.
    FETCH_METADATA(20012),
    /// A heartbeat to the controller.
    HEARTBEAT(20013),
    /// Makes a node open its Raft log, before it is added to the voters.
    START_VOTER(20014),
    /// The state of the metadata quorum: leader, term, voters and observers.
    DESCRIBE_QUORUM(20015),
    /// Whether a former voter may delete its Raft log.
    MAY_RETIRE_VOTER(20016),
    /// What the replicas of a node cost: their sizes and traffic, and the disk space.
    NODE_LOAD(20017),
    /// The moves with which the controller would balance the cluster.
    BALANCE_PLAN(20018),
    /// A Kafka request of a client of the HTTP port of another node.
    USER_REQUEST(20019),
    /// How far a follower has synced its partitions to disk. One-way: there is no response.
    DURABLE_OFFSETS(20020),
    /// Gives up a member of a consumer group whose client uses HTTP and another node now.
    HTTP_MEMBER(20021),
    /// Appends a batch to a partition if its log ends at a certain offset.
    CONDITIONAL_APPEND(20022),
    /// What a node has measured in the last hours.
    SAMPLED_METRICS(20023),
    /// Opens a `ReplicationStream` on this connection, or shows that it is still open.
    STREAM_HEARTBEAT(20024),
    /// A `FollowerReport` of a follower. One-way: there is no response.
    STREAM_REPORT(20025),

    /// How far the logs of a node go, for the partitions without a leader.
    LOG_POSITIONS(20026),

    /// `LeaderNotice`s: a leader wakes its followers, or lets them go dormant.
    LEADER_NOTICES(20027),
    /// Whether a leader has the files of its partitions, before a former replica deletes its own.
    CHECK_LOGS(20028),

    /// Finds out whether a node can be reached. Request and response have the health report of their sender.
    PROBE(20029),
    /// What a node can contribute to a new metadata quorum.
    DESCRIBE_SURVIVOR(20030),
    /// Makes a node leave its metadata quorum for a new one.
    RECOVER_QUORUM(20031),

    /// The proofs of a client whose keys have changed since it authenticated. One-way: there is no response.
    NEW_PROOFS(20037),
    /// Which tokens a node has, and what depends on them.
    DESCRIBE_TOKENS(20038),
    /// Makes a node commit the id of the next token.
    ANNOUNCE_TOKEN(20039),
    /// Gives a node the next token.
    SAVE_TOKEN(20040),
    /// Makes a node commit the switch to the next token.
    SWITCH_TOKEN(20041);

    private static final int MIN_KEY = 20000;
    private static final PeerApi[] ALL = values();

    private final short key;

    PeerApi(int key) {
        this.key = (short) key;
    }

    /// The API key in the request header.
    public short key() {
        return key;
    }

    /// Whether this API key belongs to this enum and not to Kafka.
    static boolean isPeerApi(short key) {
        return key >= MIN_KEY;
    }

    /// The API with this key.
    ///
    /// @throws IllegalArgumentException when there is none
    static PeerApi forKey(short key) {
        for (var api : ALL) {
            if (api.key == key) return api;
        }
        throw new IllegalArgumentException("unknown peer API key " + key);
    }
}
