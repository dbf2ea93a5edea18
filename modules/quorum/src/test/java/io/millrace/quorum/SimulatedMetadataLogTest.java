package io.millrace.quorum;

import io.millrace.quorum.log.MetadataLog;
import org.junit.jupiter.api.DisplayName;

@DisplayName("the simulated log fulfils the contract")
class SimulatedMetadataLogTest extends MetadataLogContract {

    private final SimulatedMetadataLog.Agreement agreement = new SimulatedMetadataLog.Agreement(loop);

    @Override
    public MetadataLog log() {
        return new SimulatedMetadataLog(agreement);
    }

    @Override
    public void closeWithSnapshot(MetadataLog log) {
        agreement.compact((SimulatedMetadataLog) log);
        log.close();
    }
}
