package io.millrace.link.connection;

import io.millrace.model.Failure;
import io.millrace.model.Result;
import java.util.EnumMap;
import java.util.Map;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;

/// The versions of each API that a broker supports.
final class BrokerVersions {

    private final Map<ApiKeys, ApiVersion> ranges = new EnumMap<>(ApiKeys.class);

    BrokerVersions(ApiVersionsResponseData response) {
        for (var range : response.apiKeys()) {
            if (ApiKeys.hasId(range.apiKey())) ranges.put(ApiKeys.forId(range.apiKey()), range);
        }
    }

    /// The highest version that the call, the broker and kafka-clients have in common.
    Result<Short> choose(Call<?> call) {
        var api = call.api();
        var offered = ranges.get(api);
        if (offered == null) return Result.failed(Failure.Kind.UNSUPPORTED, "the source does not support " + api.name);
        int min = Math.max(call.minVersion(), api.oldestVersion());
        int max = Math.min(call.maxVersion(), api.latestVersion(false));
        int version = Math.min(max, offered.maxVersion());
        if (version >= Math.max(min, offered.minVersion())) return Result.of((short) version);
        return Result.failed(
                Failure.Kind.UNSUPPORTED,
                "the source supports versions %d to %d of %s, and a link needs one of %d to %d"
                        .formatted(offered.minVersion(), offered.maxVersion(), api.name, min, max));
    }
}
