package io.millrace.dist.packaging;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.security.Security;
import org.junit.jupiter.api.Test;

class BundledDistributionTest {

    @Test
    void theRuntimeHasEverySecurityProviderOfTheJdk() {
        for (var provider : Security.getProviders()) {
            var module = provider.getClass().getModule().getName();
            assertTrue(BundledDistribution.MODULES.contains(module), provider + " needs " + module);
        }
    }
}
