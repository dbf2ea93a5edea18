package io.millrace.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import io.millrace.http.HttpResource.Response;
import io.millrace.model.Digests;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The files of the web console: a page, and the scripts, styles and pictures that it loads below [#PATH]. They are
/// resources of this class, and have no data of the cluster: the scripts read it from the REST API, with the rights
/// of the user.
///
/// The headers allow scripts and requests of this node only, and no other site may show the page in a frame.
final class ConsoleFiles {

    static final String PATH = "/console/";

    private static final Pattern FILE_NAME = Pattern.compile("[a-z][a-z0-9-]*\\.(js|css|svg)");

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "svg", "image/svg+xml; charset=utf-8");

    /// `require-trusted-types-for` makes the browser refuse scripts that turn text into markup.
    private static final Map<String, String> HEADERS = Map.of(
            "Content-Security-Policy",
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
                    + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
                    + "require-trusted-types-for 'script'; trusted-types 'none'",
            "X-Frame-Options",
            "DENY",
            "Referrer-Policy",
            "no-referrer",
            "Cross-Origin-Opener-Policy",
            "same-origin",
            "Cross-Origin-Resource-Policy",
            "same-origin",
            "Cache-Control",
            "no-cache");

    private record Content(String text, String tag) {}

    /// The files that were requested, by name; only existing ones.
    private final Map<String, Content> contents = new ConcurrentHashMap<>();

    /// Whether a request for `/` comes from a browser. Others get the list of paths as text.
    static boolean isWanted(Headers request) {
        var accept = request.getFirst("Accept");
        return accept != null && accept.contains("text/html");
    }

    /// The page itself.
    Response page(Headers request) throws IOException {
        return respond("index.html", request);
    }

    /// The file at this path; null if there is none.
    @Nullable
    HttpResource file(String path) {
        if (!path.startsWith(PATH)) return null;
        var name = path.substring(PATH.length());
        boolean exists = FILE_NAME.matcher(name).matches() && ConsoleFiles.class.getResource("console/" + name) != null;
        return exists ? request -> respond(name, request) : null;
    }

    private Response respond(String name, Headers request) throws IOException {
        var content = contents.get(name);
        if (content == null) {
            content = load(name);
            contents.put(name, content);
        }
        var type = TYPES.getOrDefault(name.substring(name.lastIndexOf('.') + 1), "");
        var headers = new LinkedHashMap<>(HEADERS);
        headers.put("ETag", content.tag());
        if (content.tag().equals(request.getFirst("If-None-Match")))
            return new Response(304, type, 0, headers, _ -> {});
        var bytes = content.text().getBytes(UTF_8);
        return new Response(200, type, bytes.length, headers, out -> out.write(bytes));
    }

    private static Content load(String name) throws IOException {
        try (var in = ConsoleFiles.class.getResourceAsStream("console/" + name)) {
            if (in == null) throw new FileNotFoundException("the web console has no file " + name);
            var bytes = in.readAllBytes();
            var hash = Digests.sha256().digest(bytes);
            var etag = '"'
                    + Base64.getUrlEncoder()
                            .withoutPadding()
                            .encodeToString(hash)
                            .substring(0, 16)
                    + '"';
            return new Content(new String(bytes, UTF_8), etag);
        }
    }
}
