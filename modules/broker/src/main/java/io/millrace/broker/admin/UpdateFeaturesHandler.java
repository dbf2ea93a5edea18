package io.millrace.broker.admin;

import io.millrace.metadata.command.ClusterCommand.FeatureUpdate;
import io.millrace.metadata.command.ClusterCommand.UpdateFeatures;
import io.millrace.metadata.command.ClusterCommand.UpgradeType;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.model.Promise;
import io.millrace.quorum.Quorum;
import io.millrace.request.ApiHandler;
import io.millrace.request.ErrorMessages;
import io.millrace.request.MetadataBarrier;
import io.millrace.request.RequestContext;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKey;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;
import org.apache.kafka.common.message.UpdateFeaturesResponseData.UpdatableFeatureResult;
import org.apache.kafka.common.protocol.Errors;

/// UpdateFeatures, versions 0 to 2: raises the feature level of the cluster after an upgrade of all its nodes.
///
/// Up to version 1 the response repeats the features. All of them succeed or fail together.
public final class UpdateFeaturesHandler implements ApiHandler<UpdateFeaturesRequestData, UpdateFeaturesResponseData> {

    private static final int LAST_VERSION_WITH_RESULTS = 1;

    private final Quorum quorum;
    private final MetadataBarrier barrier;

    public UpdateFeaturesHandler(Quorum quorum, MetadataBarrier barrier) {
        this.quorum = quorum;
        this.barrier = barrier;
    }

    @Override
    public Promise<UpdateFeaturesResponseData> handle(RequestContext context, UpdateFeaturesRequestData request) {
        var updates = request.featureUpdates().stream()
                .map(update -> new FeatureUpdate(update.feature(), update.maxVersionLevel(), type(update)))
                .toList();
        return quorum.submit(
                        new UpdateFeatures(updates, request.validateOnly()),
                        context.shard().loop(),
                        context.requester())
                .flatMap(result -> barrier.whenApplied(context.shard()).map(_ -> result))
                .map(result -> result instanceof Refused(var code, var message)
                        ? new UpdateFeaturesResponseData()
                                .setErrorCode(context.countError(code).code())
                                .setErrorMessage(ErrorMessages.shorten(message))
                        : success(context, request));
    }

    /// Version 0 has a flag instead of the type.
    private static UpgradeType type(FeatureUpdateKey update) {
        if (update.allowDowngrade()) return UpgradeType.SAFE_DOWNGRADE;
        return switch (update.upgradeType()) {
            case 1 -> UpgradeType.UPGRADE;
            case 2 -> UpgradeType.SAFE_DOWNGRADE;
            case 3 -> UpgradeType.UNSAFE_DOWNGRADE;
            default -> UpgradeType.UNKNOWN;
        };
    }

    private static UpdateFeaturesResponseData success(RequestContext context, UpdateFeaturesRequestData request) {
        var response = new UpdateFeaturesResponseData();
        if (context.version() > LAST_VERSION_WITH_RESULTS) return response;
        request.featureUpdates()
                .forEach(update -> response.results()
                        .add(new UpdatableFeatureResult()
                                .setFeature(update.feature())
                                .setErrorCode(Errors.NONE.code())
                                .setErrorMessage(null)));
        return response;
    }
}
