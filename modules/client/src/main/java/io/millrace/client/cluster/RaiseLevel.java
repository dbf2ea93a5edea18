package io.millrace.client.cluster;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.plan.Step;
import io.millrace.metadata.image.ClusterLevel;
import java.io.IOException;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKey;

/// Raises the feature level of the cluster. Nodes cannot return to an older release then.
public record RaiseLevel(int level) implements Step {

    @Override
    public String description() {
        return "raise the feature level to " + level;
    }

    @Override
    public void validate(RequestSender kafka) throws IOException, InterruptedException {
        send(kafka, true);
    }

    @Override
    public void run(RequestSender kafka) throws IOException, InterruptedException {
        send(kafka, false);
    }

    private void send(RequestSender kafka, boolean validateOnly) throws IOException, InterruptedException {
        var update = new FeatureUpdateKey().setFeature(ClusterLevel.FEATURE).setMaxVersionLevel((short) level);
        var request = new UpdateFeaturesRequestData().setTimeoutMs(kafka.timeoutMs());
        request.setValidateOnly(validateOnly).featureUpdates().add(update);
        var response = kafka.send(Call.of(request));
        ClientException.check(response.errorCode(), response.errorMessage(), "the feature level");
    }
}
