package io.millrace.json;

import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonBoolean;
import io.millrace.json.JsonValue.JsonNull;
import io.millrace.json.JsonValue.JsonNumber;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import java.util.Optional;
import java.util.function.Function;

/// Limits the heap for the [JsonValue]s that a thread builds and prints. The size of the input does not tell it: a
/// byte of Avro becomes a character, or an object of 200 bytes. Belongs to that thread.
public final class TreeBudget {

    /// Counts nothing, so any thread may use it.
    public static final TreeBudget UNLIMITED = new TreeBudget(Long.MAX_VALUE);

    /// The record of a value, and its place in a list that grows.
    private static final int VALUE_BYTES = 20;

    private static final int STRING_BYTES = 44;
    private static final int NUMBER_BYTES = 32;
    private static final int LIST_BYTES = 80;
    private static final int MAP_BYTES = 144;
    private static final int MEMBER_BYTES = 36;

    /// Ends the recursion of a decoder.
    private static final class ExceededException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private long freeBytes;

    private TreeBudget(long freeBytes) {
        this.freeBytes = freeBytes;
    }

    /// The result of `work`; empty if its values and texts take more than `maxBytes`.
    public static <T> Optional<T> within(long maxBytes, Function<TreeBudget, Optional<T>> work) {
        try {
            return work.apply(new TreeBudget(maxBytes));
        } catch (ExceededException _) {
            return Optional.empty();
        }
    }

    /// Counts a new value without its items and members, and returns it.
    public JsonValue counted(JsonValue value) {
        if (isLimited()) count(VALUE_BYTES + contentBytes(value));
        return value;
    }

    /// The same for a string that is no value, such as a key of a map.
    public String counted(String text) {
        if (isLimited()) count(sizeBytes(text));
        return text;
    }

    /// Counts a second tree of the same shape that shares the strings.
    public void countCopy(JsonValue value) {
        if (value instanceof JsonObject(var members)) members.values().forEach(this::countCopy);
        if (value instanceof JsonArray(var items)) items.forEach(this::countCopy);
        count(VALUE_BYTES + (value instanceof JsonString ? 0 : contentBytes(value)));
    }

    void count(long bytes) {
        if (!isLimited()) return;
        freeBytes -= bytes;
        if (freeBytes < 0) throw new ExceededException();
    }

    private boolean isLimited() {
        return freeBytes != Long.MAX_VALUE;
    }

    private static long contentBytes(JsonValue value) {
        return switch (value) {
            case JsonObject(var members) -> MAP_BYTES + (long) MEMBER_BYTES * members.size();
            case JsonArray _ -> LIST_BYTES;
            case JsonString(var text) -> sizeBytes(text);
            case JsonNumber _ -> NUMBER_BYTES;
            case JsonBoolean _, JsonNull _ -> 0;
        };
    }

    static long sizeBytes(String text) {
        return STRING_BYTES + (long) bytesPerChar(text) * text.length();
    }

    static int bytesPerChar(String text) {
        for (int i = 0; i < text.length(); i++) if (text.charAt(i) > 0xff) return 2;
        return 1;
    }
}
