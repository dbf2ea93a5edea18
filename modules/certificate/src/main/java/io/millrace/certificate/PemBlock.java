package io.millrace.certificate;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/// One key or certificate of a PEM text (RFC 7468).
///
/// @param label   such as `CERTIFICATE`
/// @param cipher  of a key that is encrypted in OpenSSL's traditional way, with its initial value; otherwise empty
/// @param content in Base64
record PemBlock(String label, String cipher, String content) {

    /// Blanks may stand for line breaks, as in the value of a setting.
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);

    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ");
    private static final Pattern CIPHER = Pattern.compile("DEK-Info: *([A-Za-z0-9-]+,[0-9A-Fa-f]+)");
    private static final Pattern HEADER = Pattern.compile("(?m)^ *[\\w-]+:.*\\n|[\\w-]+: *\\S+");
    private static final Base64.Encoder BASE64 = Base64.getMimeEncoder(64, new byte[] {'\n'});

    static PemBlock of(String label, byte[] bytes) {
        return new PemBlock(label, "", BASE64.encodeToString(bytes));
    }

    /// The blocks of a text, without what stands between them.
    ///
    /// @throws IllegalArgumentException if a block has no end, as in a file that is still being written
    static List<PemBlock> allIn(String text) {
        var blocks = new ArrayList<PemBlock>();
        for (var block = BLOCK.matcher(text); block.find(); ) {
            var cipher = CIPHER.matcher(block.group(2));
            var content = block.group(2).contains(":")
                    ? HEADER.matcher(block.group(2)).replaceAll("")
                    : block.group(2);
            blocks.add(new PemBlock(block.group(1), cipher.find() ? cipher.group(1) : "", content.strip()));
        }
        if (BEGIN.matcher(text).results().count() > blocks.size())
            throw new IllegalArgumentException("is incomplete: a line with BEGIN has no line with END");
        return blocks;
    }

    byte[] bytes() {
        return Base64.getMimeDecoder().decode(content);
    }

    /// The block as OpenSSL writes it.
    String text() {
        var headers = cipher.isEmpty() ? "" : "Proc-Type: 4,ENCRYPTED\nDEK-Info: " + cipher + "\n\n";
        return "-----BEGIN %s-----\n%s%s\n-----END %1$s-----\n"
                .formatted(label, headers, BASE64.encodeToString(bytes()));
    }

    /// Does not contain a key.
    @Override
    public String toString() {
        return label;
    }
}
