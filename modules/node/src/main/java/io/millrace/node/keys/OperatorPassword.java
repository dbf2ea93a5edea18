package io.millrace.node.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.config.ConfigValues;
import io.millrace.config.SaslSettings;
import io.millrace.rpc.ClusterKey;
import io.millrace.rpc.KeyRing;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Supplier;

/// The settings of a node, in which the password of [SaslSettings#OPERATOR] follows the token in use. The Helm
/// chart derives that password from the token with which it starts the node, which may be replaced by now. Any
/// thread.
public final class OperatorPassword implements Supplier<ConfigValues> {

    private record Translation(ConfigValues source, ClusterKey key, ConfigValues result) {}

    private final Supplier<ConfigValues> settings;
    private final ClusterKey given;
    private final KeyRing keys;

    /// Volatile: all event loops share it. Callers get the same object until something changes.
    private volatile Translation latest;

    private OperatorPassword(Supplier<ConfigValues> settings, ClusterKey given, KeyRing keys) {
        this.settings = settings;
        this.given = given;
        this.keys = keys;
        this.latest = new Translation(ConfigValues.EMPTY, given, ConfigValues.EMPTY);
    }

    /// @param given the token that the node was started with, if any
    public static Supplier<ConfigValues> follow(
            Supplier<ConfigValues> settings, Optional<ClusterKey> given, KeyRing keys) {
        return given.isEmpty() ? settings : new OperatorPassword(settings, given.get(), keys);
    }

    @Override
    public ConfigValues get() {
        var source = settings.get();
        var key = keys.current();
        if (key.equals(given)) return source;
        var known = latest;
        if (known.source() == source && known.key().equals(key)) return known.result();
        var former = of(given);
        var changed = new HashMap<String, String>();
        source.texts().forEach((name, text) -> {
            if (text.contains(former)) changed.put(name, text.replace(former, of(key)));
        });
        known = new Translation(source, key, source.overriddenBy(changed));
        latest = known;
        return known.result();
    }

    /// The same as `password_of` in the chart's `login.sh`.
    static String of(ClusterKey key) {
        try {
            var text = SaslSettings.OPERATOR + ":" + key.hexadecimalToken();
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JDK does not support SHA-256", e);
        }
    }
}
