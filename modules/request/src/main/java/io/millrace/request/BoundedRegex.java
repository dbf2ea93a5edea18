package io.millrace.request;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/// A regular expression from a client, matched with a limit on the work. Some expressions take exponential time or
/// overflow the stack; the limit keeps them from blocking the event loop.
public final class BoundedRegex {

    public enum Match {
        YES,
        NO,
        /// The match was aborted: it exceeded the limit or overflowed the stack.
        ABORTED
    }

    /// How many characters may be read in total, over all texts that are matched.
    private static final int MAX_CHAR_READS = 10_000_000;

    private static final BoundedRegex MATCH_ALL = new BoundedRegex(null);

    private final @Nullable Pattern pattern;
    private int charReads;

    private BoundedRegex(@Nullable Pattern pattern) {
        this.pattern = pattern;
    }

    /// Compiles an expression; empty if its syntax is invalid.
    ///
    /// @param text null or empty to match any text
    public static Optional<BoundedRegex> of(@Nullable String text) {
        if (text == null || text.isEmpty()) return Optional.of(MATCH_ALL);
        try {
            return Optional.of(new BoundedRegex(Pattern.compile(text)));
        } catch (PatternSyntaxException e) {
            return Optional.empty();
        }
    }

    /// Matches the whole text.
    @SuppressWarnings("CatchingUnchecked") // the stack is unwound here, and the matcher has no other state
    public Match match(String text) {
        if (pattern == null) return Match.YES;
        try {
            return pattern.matcher(new CountingCharSequence(text)).matches() ? Match.YES : Match.NO;
        } catch (CharReadLimitExceeded | StackOverflowError e) {
            return Match.ABORTED;
        }
    }

    private static final class CharReadLimitExceeded extends RuntimeException {

        private static final long serialVersionUID = 1;

        CharReadLimitExceeded() {
            super("the regular expression reads too many characters", null, false, false);
        }
    }

    /// Counts the characters that the matcher reads, and throws when there are too many.
    private final class CountingCharSequence implements CharSequence {

        private final CharSequence text;

        CountingCharSequence(CharSequence text) {
            this.text = text;
        }

        @Override
        public char charAt(int index) {
            if (++charReads > MAX_CHAR_READS) throw new CharReadLimitExceeded();
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return new CountingCharSequence(text.subSequence(start, end));
        }

        @Override
        public String toString() {
            return text.toString();
        }
    }
}
