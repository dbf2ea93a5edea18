package io.millrace.config;

import java.util.Optional;
import java.util.regex.Pattern;

/// Where an object store is: the value of [ObjectStoreSettings#URL].
public sealed interface ObjectStoreUrl {

    /// A bucket of S3 or of a compatible service.
    ///
    /// @param prefix of all keys: empty, or ends with `/`
    record Bucket(String name, String prefix) implements ObjectStoreUrl {

        private static final Pattern SYNTAX =
                Pattern.compile("s3://([A-Za-z0-9][\\w.-]{1,254})((?:/[\\w!.*'()=+-]{1,255}){0,32})/?");

        private static Optional<ObjectStoreUrl> parse(String text) {
            var match = SYNTAX.matcher(text);
            if (!match.matches()) return Optional.empty();
            var prefix = (match.group(2) + "/").substring(1);
            boolean hasDots = ("/" + prefix).contains("/./") || ("/" + prefix).contains("/../");
            return hasDots ? Optional.empty() : Optional.of(new Bucket(match.group(1), prefix));
        }

        @Override
        public String toString() {
            return "s3://" + name + (prefix.isEmpty() ? "" : "/" + prefix.substring(0, prefix.length() - 1));
        }
    }

    /// A folder that all nodes have mounted.
    ///
    /// @param path absolute
    record Folder(String path) implements ObjectStoreUrl {

        private static final Pattern SYNTAX = Pattern.compile("file://(/[^/\\p{Cntrl}][^\\p{Cntrl}]*?)/*");

        private static Optional<ObjectStoreUrl> parse(String text) {
            var match = SYNTAX.matcher(text);
            return match.matches() ? Optional.of(new Folder(match.group(1))) : Optional.empty();
        }

        @Override
        public String toString() {
            return "file://" + path;
        }
    }

    /// Empty if `text` is not the URL of a store. A URL with credentials is not.
    static Optional<ObjectStoreUrl> parse(String text) {
        return Bucket.parse(text).or(() -> Folder.parse(text));
    }
}
