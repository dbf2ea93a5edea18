package io.millrace.link.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.link.SourceConfig;
import io.millrace.rpc.KeyRing;
import io.millrace.rpc.SealedText;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/// Encrypts the credentials of links for the metadata, each as a [SealedText] with its own key. Any thread.
public final class LinkSecrets {

    private final KeyRing keys;

    public LinkSecrets(KeyRing keys) {
        this.keys = keys;
    }

    /// Encrypts the settings with the newest key, so that a change of a link cannot miss the replacement of the
    /// token. [SourceConfig#NONE] becomes the empty text.
    ///
    /// @param nonce random, and never used again
    public String seal(SourceConfig config, Uuid linkId, Uuid nonce) {
        return config.values().isEmpty() ? "" : SealedText.seal(keys.newest(), purpose(linkId), encode(config), nonce);
    }

    /// Decrypts the settings. Empty if they were sealed with another cluster key or for another link, or are damaged.
    public Optional<SourceConfig> open(String sealed, Uuid linkId) {
        if (sealed.isEmpty()) return Optional.of(SourceConfig.NONE);
        return keys.all().stream()
                .flatMap(key -> SealedText.open(key, purpose(linkId), sealed).stream())
                .findFirst()
                .map(plain -> decode(ByteBuffer.wrap(plain)));
    }

    private static String purpose(Uuid linkId) {
        return "link " + linkId;
    }

    private static byte[] encode(SourceConfig config) {
        var out = new ByteArrayOutputStream();
        config.values().forEach((name, value) -> {
            writeText(name, out);
            writeText(value, out);
        });
        return out.toByteArray();
    }

    private static void writeText(String text, ByteArrayOutputStream out) {
        var bytes = text.getBytes(UTF_8);
        out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).array());
        out.writeBytes(bytes);
    }

    private static SourceConfig decode(ByteBuffer in) {
        var values = new TreeMap<String, String>();
        while (in.hasRemaining()) values.put(readText(in), readText(in));
        return new SourceConfig(values);
    }

    private static String readText(ByteBuffer in) {
        var bytes = new byte[in.getInt()];
        in.get(bytes);
        return new String(bytes, UTF_8);
    }
}
