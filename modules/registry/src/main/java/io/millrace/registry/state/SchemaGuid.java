package io.millrace.registry.state;

import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonBoolean;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import io.millrace.model.Digests;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The id of a schema that is the same in all registries: a checksum of its contents, as Confluent's registry
/// computes it. Records can carry it in a header.
final class SchemaGuid {

    private static final List<String> RULE_FIELDS =
            List.of("name", "doc", "kind", "mode", "type", "tags", "params", "expr", "onSuccess", "onFailure");

    private static final Pattern MD5 = Pattern.compile("[A-Za-z0-9+/]{22}(==)?");
    private static final Pattern GUID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private final MessageDigest digest;

    private SchemaGuid(MessageDigest digest) {
        this.digest = digest;
    }

    static String of(SchemaContent content) {
        var guid = new SchemaGuid(Digests.md5());
        guid.add(content.text());
        for (var reference : content.references()) {
            guid.add(reference.name());
            guid.add(reference.subject());
            guid.digest.update(ByteBuffer.allocate(Integer.BYTES)
                    .putInt(reference.version())
                    .flip());
        }
        guid.addMetadata(content.metadata());
        guid.addRules(content.ruleSet());
        return ofChecksum(guid.digest.digest()).toString();
    }

    /// The GUID that a stored version names, as `md5` in base64 or as `guid`.
    static Optional<UUID> storedIn(JsonObject version) {
        if (version.get("md5") instanceof JsonString(var text)
                && MD5.matcher(text).matches())
            return Optional.of(ofChecksum(Base64.getDecoder().decode(text)));
        return version.get("guid") instanceof JsonString(var text)
                        && GUID.matcher(text).matches()
                ? Optional.of(UUID.fromString(text))
                : Optional.empty();
    }

    /// The field `md5` of a stored version.
    static String toMd5(UUID guid) {
        return Base64.getEncoder()
                .encodeToString(ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(guid.getMostSignificantBits())
                        .putLong(guid.getLeastSignificantBits())
                        .array());
    }

    private static UUID ofChecksum(byte[] checksum) {
        var bytes = ByteBuffer.wrap(checksum);
        return new UUID(bytes.getLong(), bytes.getLong());
    }

    private void add(String text) {
        digest.update(text.getBytes(StandardCharsets.UTF_8));
    }

    private void addMetadata(@Nullable JsonObject metadata) {
        if (metadata == null) return;
        digest.update((byte) 1);
        for (var name : List.of("tags", "properties", "sensitive")) addSorted(metadata.get(name));
    }

    private void addRules(@Nullable JsonObject ruleSet) {
        if (ruleSet == null) return;
        digest.update((byte) 1);
        for (var name : List.of("migrationRules", "domainRules", "encodingRules")) {
            if (!(ruleSet.get(name) instanceof JsonArray(var rules))) continue;
            for (var rule : rules) if (rule instanceof JsonObject object) addRule(object);
        }
        addSorted(ruleSet.get("enableAt"));
    }

    private void addRule(JsonObject rule) {
        for (var field : RULE_FIELDS) addSorted(rule.get(field));
        if (new JsonBoolean(true).equals(rule.get("disabled"))) digest.update((byte) 1);
    }

    /// Texts, lists of texts in alphabetical order, and maps by the order of their keys.
    private void addSorted(@Nullable JsonValue value) {
        switch (value) {
            case JsonString(var text) -> add(text);
            case JsonArray(var items) -> {
                var texts = new TreeSet<String>();
                for (var item : items) if (item instanceof JsonString(var text)) texts.add(text);
                texts.forEach(this::add);
            }
            case JsonObject(var members) ->
                new TreeMap<>(members).forEach((name, member) -> {
                    add(name);
                    addSorted(member);
                });
            case null, default -> {}
        }
    }
}
