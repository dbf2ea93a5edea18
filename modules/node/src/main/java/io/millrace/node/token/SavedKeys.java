package io.millrace.node.token;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.certificate.SecretFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/// The last keys of an identity provider, in the data directory. With them clients can log in after a restart,
/// even if the identity provider cannot be reached. The first line has the source of the keys, the rest is the
/// JSON Web Key Set. Keys from another source are never used.
public record SavedKeys(Path file) {

    /// The file of a listener.
    public static SavedKeys ofListener(Path dataDir, String listener) {
        return new SavedKeys(dataDir.resolve("token-keys-" + URLEncoder.encode(listener, UTF_8)));
    }

    /// The key set; empty if none is saved from this source.
    byte[] read(URI source) throws IOException {
        if (!Files.exists(file)) return new byte[0];
        var content = Files.readAllBytes(file);
        var start = firstLine(source);
        boolean isFromSource = Arrays.mismatch(content, start) == start.length;
        return isFromSource ? Arrays.copyOfRange(content, start.length, content.length) : new byte[0];
    }

    /// Replaces the file, unless it has this key set already.
    void write(URI source, byte[] document) throws IOException {
        if (Arrays.equals(read(source), document)) return;
        var content = new ByteArrayOutputStream();
        content.writeBytes(firstLine(source));
        content.writeBytes(document);
        SecretFile.write(file, content.toByteArray());
    }

    private static byte[] firstLine(URI source) {
        return (source + "\n").getBytes(UTF_8);
    }
}
