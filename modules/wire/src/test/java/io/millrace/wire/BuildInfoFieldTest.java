package io.millrace.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.junit.jupiter.api.Test;

class BuildInfoFieldTest {

    private static final BuildInfo BUILD = new BuildInfo("7.8.0", "0123456789");

    private static DescribeLogDirsResponseData sent(short version) {
        var response = new DescribeLogDirsResponseData();
        BuildInfoField.write(BUILD, response, version);
        var bytes = MessageUtil.toByteBufferAccessor(response, version).buffer();
        return new DescribeLogDirsResponseData(new ByteBufferAccessor(bytes), version);
    }

    @Test
    void theBuildIsInEveryVersionWithTaggedFields() {
        for (short version = 2; version <= DescribeLogDirsResponseData.HIGHEST_SUPPORTED_VERSION; version++)
            assertEquals(Optional.of(BUILD), BuildInfoField.read(sent(version)));
        assertEquals(new DescribeLogDirsResponseData(), sent((short) 1));
    }

    @Test
    void aNodeThatReportsNoBuildRunsAnOlderRelease() {
        var build = BuildInfoField.read(new DescribeLogDirsResponseData());
        assertEquals(Optional.of("0.2 or older"), build.map(BuildInfo::format));
    }

    @Test
    void aRefusalSaysNothingAboutTheBuild() {
        var refusal = new DescribeLogDirsResponseData().setErrorCode(Errors.CLUSTER_AUTHORIZATION_FAILED.code());
        assertEquals(Optional.empty(), BuildInfoField.read(refusal));
    }
}
