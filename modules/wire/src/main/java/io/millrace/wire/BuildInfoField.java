package io.millrace.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Optional;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/// The build of a node in its DescribeLogDirs response, as tagged fields, which other clients and older releases
/// ignore.
///
/// Whoever lists the nodes sends this request to each node anyway. Unlike ApiVersions, it needs a login and the
/// right to describe the cluster, so strangers do not learn which release to attack.
public final class BuildInfoField {

    /// Far above the tags that Kafka assigns.
    private static final int VERSION_TAG = 20_000;

    private static final int COMMIT_TAG = 20_001;

    private static final short FIRST_VERSION_WITH_TAGS = 2;

    private BuildInfoField() {}

    /// Adds the build to a response.
    ///
    /// @param version the version of the response
    public static void write(BuildInfo build, DescribeLogDirsResponseData response, short version) {
        if (version < FIRST_VERSION_WITH_TAGS) return;
        var fields = response.unknownTaggedFields();
        fields.add(new RawTaggedField(VERSION_TAG, build.version().getBytes(UTF_8)));
        var commit = build.commit();
        if (commit != null) fields.add(new RawTaggedField(COMMIT_TAG, commit.getBytes(UTF_8)));
    }

    /// The build of the node that has sent a response with tagged fields; empty if it has refused the request.
    public static Optional<BuildInfo> read(DescribeLogDirsResponseData response) {
        if (response.errorCode() != Errors.NONE.code()) return Optional.empty();
        return Optional.of(text(response, VERSION_TAG)
                .map(version ->
                        new BuildInfo(version, text(response, COMMIT_TAG).orElse(null)))
                .orElse(BuildInfo.OLDER_RELEASE));
    }

    private static Optional<String> text(DescribeLogDirsResponseData response, int tag) {
        return response.unknownTaggedFields().stream()
                .filter(field -> field.tag() == tag)
                .findFirst()
                .map(field -> new String(field.data(), UTF_8));
    }
}
