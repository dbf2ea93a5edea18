package io.millrace.certificate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.math.BigInteger;
import java.nio.file.Path;
import java.util.List;
import org.bouncycastle.crypto.Digest;
import org.junit.jupiter.api.Test;

class BouncyCastleLoaderTest {

    @Test
    void theLibraryComesFromTheJarsOfTheLoader() throws Exception {
        var jar = Path.of(
                Digest.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        var loader = new BouncyCastleLoader(List.of(jar));
        var point = BouncyCastleLoader.create(loader).publicPoint(BigInteger.TWO);
        assertEquals(BouncyCastleLoader.operations().publicPoint(BigInteger.TWO), point);
        assertSame(loader, loader.loadClass(Digest.class.getName()).getClassLoader());
    }

    @Test
    void missingJarsAreReported() throws Exception {
        var loader = new BouncyCastleLoader(List.of());
        var error = assertThrows(IllegalStateException.class, () -> BouncyCastleLoader.create(loader));
        assertEquals("the jars of Bouncy Castle are missing in lib", error.getMessage());
    }
}
