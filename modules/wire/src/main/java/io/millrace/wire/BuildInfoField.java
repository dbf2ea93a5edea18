package io.millrace.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Optional;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.Errors;

/// The build of a node in its DescribeLogDirs response, as tagged fields, which other clients and older releases
/// ignore.
///
/// Whoever lists the nodes sends this request to each node anyway. Unlike ApiVersions, it needs a login and the
/// right to describe the cluster, so strangers do not learn which release to attack.
public final class BuildInfoField {

    private static final short FIRST_VERSION_WITH_TAGS = 2;

    private BuildInfoField() {}

    /// Adds the build to a response.
    ///
    /// @param version the version of the response
    public static void write(BuildInfo build, DescribeLogDirsResponseData response, short version) {
        if (version < FIRST_VERSION_WITH_TAGS) return;
        PrivateTag.BUILD_VERSION.add(build.version().getBytes(UTF_8), response);
        var commit = build.commit();
        if (commit != null) PrivateTag.BUILD_COMMIT.add(commit.getBytes(UTF_8), response);
    }

    /// The build of the node that has sent a response with tagged fields; empty if it has refused the request.
    public static Optional<BuildInfo> read(DescribeLogDirsResponseData response) {
        if (response.errorCode() != Errors.NONE.code()) return Optional.empty();
        return Optional.of(PrivateTag.BUILD_VERSION
                .findText(response)
                .map(version -> new BuildInfo(
                        version, PrivateTag.BUILD_COMMIT.findText(response).orElse(null)))
                .orElse(BuildInfo.OLDER_RELEASE));
    }
}
