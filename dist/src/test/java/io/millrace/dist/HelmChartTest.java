package io.millrace.dist;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Renders the Helm chart. [PackagesScenario] runs it.
@Tag("full")
class HelmChartTest {

    @Test
    void theChartAgreesWithTheManifestAndTheManual() throws Exception {
        InstallationScript.assertYaml();
        InstallationScript.run("python/helm_templates.py");
    }
}
