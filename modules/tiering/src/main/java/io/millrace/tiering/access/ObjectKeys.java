package io.millrace.tiering.access;

import io.millrace.metadata.image.ObjectId;
import io.millrace.model.PartitionId;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/// The layout of the store:
///
/// ```
/// cluster                                              the id of the cluster that owns the store
/// generations/<cluster id>                             the number of the last recovery of its quorum
/// checks/<node>, checks/<node>-<time>                  written by the checks of a node
/// backups/...                                          metadata, group offsets and schemas
/// delayed/<cluster id>/...                             the delayed records that backups name
/// holds/<cluster id>/...                               reasons for which nothing is deleted
/// notes/<cluster id>/topics/...                        what a restore has adopted, and since when garbage waits
/// topics/<topic id>/<partition>/<epoch>-<nonce>.log    record batches; also .manifest and .page
/// ```
public final class ObjectKeys {

    public static final String OWNER = "cluster";
    public static final String GENERATIONS = "generations/";
    public static final String CHECKS = "checks/";
    public static final String BACKUPS = "backups/";

    public static final String DELAYED = "delayed/";
    public static final String TOPICS = "topics/";
    public static final String HOLDS = "holds/";
    public static final String NOTES = "notes/";

    /// What an object of a partition contains.
    public enum Kind {
        LOG(".log"),
        MANIFEST(".manifest"),
        PAGE(".page");

        private final String suffix;

        Kind(String suffix) {
            this.suffix = suffix;
        }

        public boolean matches(String key) {
            return key.endsWith(suffix);
        }
    }

    private static final Pattern NAME = Pattern.compile("([0-9]{10})-([0-9a-f]{16})\\.(log|manifest|page)");
    private static final Pattern TOPIC = Pattern.compile(TOPICS + "([0-9a-f]{16})([0-9a-f]{16})/");
    private static final Pattern INDEX = Pattern.compile("0|[1-9][0-9]{0,8}");
    private static final Pattern NOTE_OR_HOLD =
            Pattern.compile("(notes|holds)/[\\w-]+/(backups|delayed|topics(/[0-9a-f]{32}/[0-9]+)?)/[a-z]+");
    private static final HexFormat HEX = HexFormat.of();

    private ObjectKeys() {}

    public static String of(PartitionId partition, ObjectId id, Kind kind) {
        return prefix(partition)
                + String.format(Locale.ROOT, "%010d-%016x", id.leaderEpoch(), id.nonce())
                + kind.suffix;
    }

    public static String prefix(PartitionId partition) {
        return prefix(partition.topicId()) + partition.index() + "/";
    }

    /// The key of a cluster's note about the objects below `prefix`.
    public static String note(String clusterId, String prefix, String name) {
        return NOTES + clusterId + "/" + prefix + name;
    }

    /// Whether a node may have written this key below [#NOTES] or [#HOLDS].
    public static boolean isNoteOrHold(String key) {
        return NOTE_OR_HOLD.matcher(key).matches();
    }

    /// The id is in hexadecimal, because a folder may not tell upper from lower case.
    public static String prefix(Uuid topic) {
        return TOPICS + HEX.toHexDigits(topic.getMostSignificantBits())
                + HEX.toHexDigits(topic.getLeastSignificantBits()) + "/";
    }

    /// The topic that a key or a prefix belongs to; empty if it belongs to none.
    public static Optional<Uuid> topicOf(String key) {
        var match = TOPIC.matcher(key);
        if (!match.lookingAt()) return Optional.empty();
        return Optional.of(
                new Uuid(HexFormat.fromHexDigitsToLong(match.group(1)), HexFormat.fromHexDigitsToLong(match.group(2))));
    }

    /// The partition that the key of an object belongs to; empty if it belongs to none.
    public static Optional<PartitionId> partitionOf(String key) {
        var parts = key.split("/", -1);
        if (parts.length != 4 || !INDEX.matcher(parts[2]).matches()) return Optional.empty();
        return topicOf(key).map(topic -> new PartitionId(topic, Integer.parseInt(parts[2])));
    }

    /// The id in the last part of a key; empty if no node writes such a name.
    public static Optional<ObjectId> idOf(String key) {
        var match = NAME.matcher(key.substring(key.lastIndexOf('/') + 1));
        if (!match.matches() || Long.parseLong(match.group(1)) > Integer.MAX_VALUE) return Optional.empty();
        return Optional.of(
                new ObjectId(Integer.parseInt(match.group(1)), HexFormat.fromHexDigitsToLong(match.group(2))));
    }

    /// The ids of the manifests among `keys`.
    public static Stream<ObjectId> manifestsIn(Collection<String> keys) {
        return keys.stream().filter(Kind.MANIFEST::matches).flatMap(key -> idOf(key).stream());
    }

    /// The folder of a topic, as operators name it.
    public static String folder(Uuid topic) {
        var prefix = prefix(topic);
        return prefix.substring(0, prefix.length() - 1);
    }
}
