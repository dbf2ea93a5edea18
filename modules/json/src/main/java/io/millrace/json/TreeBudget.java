package io.millrace.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonBoolean;
import io.millrace.json.JsonValue.JsonNull;
import io.millrace.json.JsonValue.JsonNumber;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Limits the heap for the [JsonValue]s that a thread builds and prints. The size of the input does not tell it: a
/// byte of Avro becomes a character, or an object of 200 bytes. Belongs to that thread.
public final class TreeBudget {

    /// Counts nothing, so any thread may use it.
    public static final TreeBudget UNLIMITED = new TreeBudget(null);

    /// The record of a value, and its place in a list that grows.
    private static final int VALUE_BYTES = 20;

    private static final int STRING_BYTES = 44;
    private static final int NUMBER_BYTES = 32;
    private static final int LIST_BYTES = 80;
    private static final int MAP_BYTES = 144;
    private static final int MEMBER_BYTES = 36;
    private static final int SIZED_MAP_BYTES = 80;
    private static final int SIZED_MEMBER_BYTES = 46;
    private static final int LONG_DIGITS = 19;
    private static final int COMPACT_MAP_BYTES = 40;
    private static final int COMPACT_MEMBER_BYTES = 8;

    /// Text that is being decoded is in memory as bytes, as characters, and as a string.
    private static final int ASCII_COPIES = 4;

    /// Other text is tried as a string of bytes first, and its large arrays leave gaps in the heap.
    private static final int UNICODE_COPIES = 8;

    /// Ends the recursion of a decoder.
    private static final class ExceededException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /// Memory is asked for in steps of at least this size. The first step is taken without asking.
    private static final int STEP_BYTES = 16 << 10;

    /// Null without a limit.
    private final @Nullable LongPredicate reserve;

    private long usedBytes;
    private long grantedBytes = STEP_BYTES;

    private TreeBudget(@Nullable LongPredicate reserve) {
        this.reserve = reserve;
    }

    /// The result of `work`; empty if its values and texts do not get their memory.
    ///
    /// @param reserve is asked whether the work may take so many bytes in all
    public static <T> Optional<T> within(LongPredicate reserve, Function<TreeBudget, Optional<T>> work) {
        try {
            return work.apply(new TreeBudget(reserve));
        } catch (ExceededException _) {
            return Optional.empty();
        }
    }

    /// Counts a new value without its items and members, and returns it in its smallest form.
    public JsonValue counted(JsonValue value) {
        if (!isLimited()) return value;
        if (value instanceof JsonObject(var members) && members.size() <= CompactMembers.MAX_SIZE) {
            count(VALUE_BYTES + COMPACT_MAP_BYTES + (long) COMPACT_MEMBER_BYTES * members.size());
            return new JsonObject(new CompactMembers(members));
        }
        count(VALUE_BYTES + contentBytes(value));
        return value;
    }

    /// The same for a string that is no value, such as a key of a map.
    public String counted(String text) {
        if (isLimited()) count(sizeBytes(text));
        return text;
    }

    /// Passes text to `use`, and counts its copies meanwhile.
    public <T> T withText(byte[] utf8, Function<String, T> use) throws CharacterCodingException {
        long bytes = isLimited() ? (long) utf8.length * (isAscii(utf8) ? ASCII_COPIES : UNICODE_COPIES) : 0;
        count(bytes);
        try {
            return use.apply(UTF_8.newDecoder().decode(ByteBuffer.wrap(utf8)).toString());
        } finally {
            if (isLimited()) usedBytes -= bytes;
        }
    }

    private static boolean isAscii(byte[] utf8) {
        for (byte each : utf8) if (each < 0) return false;
        return true;
    }

    /// Ensures that a second tree of the same shape fits for a moment. That tree shares the strings, has maps of
    /// the right size, and has a `long` for a small number.
    public void checkCopy(JsonValue value) {
        if (!isLimited()) return;
        long before = usedBytes;
        countCopy(value);
        usedBytes = before;
    }

    private void countCopy(JsonValue value) {
        if (value instanceof JsonObject(var members)) members.forEach((_, member) -> countCopy(member));
        if (value instanceof JsonArray(var items)) items.forEach(this::countCopy);
        long contentBytes = switch (value) {
            case JsonObject(var members) -> SIZED_MAP_BYTES + (long) SIZED_MEMBER_BYTES * members.size();
            case JsonArray _ -> LIST_BYTES;
            case JsonNumber(var number) ->
                number.precision() - number.scale() < LONG_DIGITS ? Long.BYTES : NUMBER_BYTES;
            case JsonString _, JsonBoolean _, JsonNull _ -> 0;
        };
        count(VALUE_BYTES + contentBytes);
    }

    void count(long bytes) {
        if (reserve == null) return;
        usedBytes += bytes;
        if (usedBytes <= grantedBytes) return;
        grantedBytes = usedBytes + Math.max(STEP_BYTES, usedBytes >> 8);
        if (!reserve.test(grantedBytes)) throw new ExceededException();
    }

    private boolean isLimited() {
        return reserve != null;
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
