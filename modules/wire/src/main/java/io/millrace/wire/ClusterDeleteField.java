package io.millrace.wire;

import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/// Asks for DELETE among the cluster's authorized operations, as a tagged field of DescribeCluster. That permission
/// allows the deletion of every topic, but Kafka does not list it.
public final class ClusterDeleteField {

    private static final int TAG = 20_049;

    private ClusterDeleteField() {}

    public static void add(ApiMessage request) {
        request.unknownTaggedFields().add(new RawTaggedField(TAG, new byte[0]));
    }

    public static boolean isIn(ApiMessage request) {
        return request.unknownTaggedFields().stream().anyMatch(field -> field.tag() == TAG);
    }
}
