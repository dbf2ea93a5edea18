package io.millrace.broker;

import io.millrace.metadata.image.SupportedFeature;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersionCollection;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKeyCollection;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKeyCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// ApiVersions, versions 0 to 5: the supported APIs and versions, from [ApiTable], and the cluster's features.
///
/// Since version 5 a client may send the cluster id and node id that it expects, both or neither. If they are not
/// those of this broker, the response is REBOOTSTRAP_REQUIRED (KIP-1242).
public final class ApiVersionsHandler implements ApiHandler<ApiVersionsRequestData, ApiVersionsResponseData> {

    private static final Pattern SOFTWARE_PATTERN = Pattern.compile("[a-zA-Z0-9](?:[a-zA-Z0-9\\-.]*[a-zA-Z0-9])?");

    private static final int FIRST_VERSION_WITH_SOFTWARE = 3;

    /// Clients that send older versions reject responses with a feature that can be off.
    private static final int FIRST_VERSION_WITH_LEVEL_0 = 4;

    private static final int FIRST_VERSION_WITH_NODE = 5;
    private static final int NO_NODE = -1;

    private final Supplier<List<ApiTable.Row>> rows;
    private final int nodeId;

    /// @param rows the rows of the table; a supplier, because the table is still being built and contains this
    ///             handler
    public ApiVersionsHandler(Supplier<List<ApiTable.Row>> rows, int nodeId) {
        this.rows = rows;
        this.nodeId = nodeId;
    }

    @Override
    public Promise<ApiVersionsResponseData> handle(RequestContext context, ApiVersionsRequestData request) {
        return Promise.completed(response(context, request));
    }

    private ApiVersionsResponseData response(RequestContext context, ApiVersionsRequestData request) {
        var software = Stream.of(request.clientSoftwareName(), request.clientSoftwareVersion());
        if (context.version() >= FIRST_VERSION_WITH_SOFTWARE && !software.allMatch(SOFTWARE_PATTERN.asMatchPredicate()))
            return errorResponse(context, Errors.INVALID_REQUEST);
        if (context.version() >= FIRST_VERSION_WITH_NODE) {
            boolean hasNode = request.nodeId() != NO_NODE;
            if (hasNode != (request.clusterId() != null)) return errorResponse(context, Errors.INVALID_REQUEST);
            if (hasNode && isForOtherBroker(context, request))
                return errorResponse(context, Errors.REBOOTSTRAP_REQUIRED);
        }
        var response = new ApiVersionsResponseData()
                .setApiKeys(supportedVersions())
                .setFinalizedFeaturesEpoch(context.image().index())
                .setZkMigrationReady(false);
        var supported = new SupportedFeatureKeyCollection();
        var finalized = new FinalizedFeatureKeyCollection();
        for (var feature : SupportedFeature.ALL) {
            if (feature.min() > 0 || context.version() >= FIRST_VERSION_WITH_LEVEL_0)
                supported.add(new SupportedFeatureKey()
                        .setName(feature.name())
                        .setMinVersion((short) feature.min())
                        .setMaxVersion((short) feature.max()));
            short level = (short) feature.levelIn(context.image());
            if (level > 0)
                finalized.add(new FinalizedFeatureKey()
                        .setName(feature.name())
                        .setMinVersionLevel(level)
                        .setMaxVersionLevel(level));
        }
        return response.setSupportedFeatures(supported).setFinalizedFeatures(finalized);
    }

    private boolean isForOtherBroker(RequestContext context, ApiVersionsRequestData request) {
        return request.nodeId() != nodeId || !context.image().clusterId().equals(request.clusterId());
    }

    private static ApiVersionsResponseData errorResponse(RequestContext context, Errors code) {
        return new ApiVersionsResponseData()
                .setErrorCode(context.countError(code).code());
    }

    private ApiVersionCollection supportedVersions() {
        var versions = new ApiVersionCollection();
        for (var row : rows.get()) {
            // If the minimum Produce version is above 0, old librdkafka assumes that the broker does not support
            // compression (KAFKA-18659).
            short min = row.api() == ApiKeys.PRODUCE ? 0 : row.minVersion();
            versions.add(
                    new ApiVersion().setApiKey(row.api().id).setMinVersion(min).setMaxVersion(row.maxVersion()));
        }
        return versions;
    }

    /// The response to an unsupported version of ApiVersions: the error code and the supported versions of this
    /// API.
    static ApiVersionsResponseData unsupportedVersion() {
        var versions = new ApiVersionCollection();
        versions.add(new ApiVersion()
                .setApiKey(ApiKeys.API_VERSIONS.id)
                .setMinVersion(ApiKeys.API_VERSIONS.oldestVersion())
                .setMaxVersion(ApiKeys.API_VERSIONS.latestVersion()));
        return new ApiVersionsResponseData()
                .setErrorCode(Errors.UNSUPPORTED_VERSION.code())
                .setApiKeys(versions);
    }
}
