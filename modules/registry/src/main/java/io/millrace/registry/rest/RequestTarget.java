package io.millrace.registry.rest;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Path and query of a request, decoded.
///
/// @param segments   what stands between the slashes of the path
/// @param parameters of the query; a name can have several values
record RequestTarget(List<String> segments, Map<String, List<String>> parameters) {

    /// @throws IllegalArgumentException if percent signs are not followed by the digits of UTF-8
    static RequestTarget parse(String path, String query) {
        var segments = new ArrayList<String>();
        for (var segment : split(path, '/')) if (!segment.isEmpty()) segments.add(decode(segment, false));
        var parameters = new LinkedHashMap<String, List<String>>();
        for (var pair : split(query, '&')) {
            int equals = pair.indexOf('=');
            String name = decode(equals < 0 ? pair : pair.substring(0, equals), true);
            String value = equals < 0 ? "" : decode(pair.substring(equals + 1), true);
            if (!name.isEmpty())
                parameters.computeIfAbsent(name, _ -> new ArrayList<>()).add(value);
        }
        return new RequestTarget(segments, parameters);
    }

    private static List<String> split(String text, char separator) {
        var parts = new ArrayList<String>();
        int start = 0;
        for (int end = text.indexOf(separator); end >= 0; end = text.indexOf(separator, start)) {
            parts.add(text.substring(start, end));
            start = end + 1;
        }
        parts.add(text.substring(start));
        return parts;
    }

    /// @param isQuery whether a plus sign is a blank
    private static String decode(String encoded, boolean isQuery) {
        var source = encoded.getBytes(StandardCharsets.UTF_8);
        var bytes = ByteBuffer.allocate(source.length);
        for (int at = 0; at < source.length; at++) {
            if (source[at] == '%') {
                bytes.put((byte) (digit(source, at + 1) << 4 | digit(source, at + 2)));
                at += 2;
            } else {
                bytes.put(isQuery && source[at] == '+' ? (byte) ' ' : source[at]);
            }
        }
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(bytes.flip()).toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("'" + encoded + "' is not encoded UTF-8", e);
        }
    }

    private static int digit(byte[] source, int at) {
        int digit = at < source.length ? Character.digit(source[at], 16) : -1;
        if (digit < 0) throw new IllegalArgumentException("a percent sign is not followed by two hexadecimal digits");
        return digit;
    }
}
