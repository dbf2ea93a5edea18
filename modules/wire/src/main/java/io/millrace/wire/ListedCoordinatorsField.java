package io.millrace.wire;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;

/// A tagged field of ListGroups, because a list silently lacks the groups of a coordinator that has failed or is
/// moving. It is empty in a request. In the response it has the number of partitions of `__consumer_offsets`, and
/// then a bit for each partition whose groups are listed.
public final class ListedCoordinatorsField {

    /// The first version with tagged fields.
    private static final int FIRST_VERSION = 3;

    private ListedCoordinatorsField() {}

    public static ListGroupsRequestData request(int version) {
        var request = new ListGroupsRequestData();
        return version < FIRST_VERSION ? request : PrivateTag.LISTED_COORDINATORS.add(request);
    }

    /// Adds the field, and returns `response`.
    public static ListGroupsResponseData with(int partitions, BitSet listed, ListGroupsResponseData response) {
        var bits = listed.toByteArray();
        var contents = ByteBuffer.allocate(Integer.BYTES + bits.length)
                .putInt(partitions)
                .put(bits);
        return PrivateTag.LISTED_COORDINATORS.add(contents.array(), response);
    }

    /// Whether the responses of all brokers are known to lack a coordinator. Kafka and older releases do not tell.
    public static boolean isAnyMissing(List<ListGroupsResponseData> responses) {
        int partitions = 0;
        var listed = new BitSet();
        for (var response : responses) {
            var contents =
                    PrivateTag.LISTED_COORDINATORS.find(response, Integer.BYTES).orElse(null);
            if (contents == null) return false;
            partitions = Math.max(partitions, contents.getInt());
            listed.or(BitSet.valueOf(contents));
        }
        return listed.nextClearBit(0) < partitions;
    }
}
