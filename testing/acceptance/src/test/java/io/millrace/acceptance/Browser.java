package io.millrace.acceptance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/// A Chromium without a window, driven by `chromedriver` over the WebDriver protocol. Clicks and keys are those of a
/// user: a click on something that is hidden or covered fails. The name `other.test` points to this machine.
final class Browser implements AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String ELEMENT = "element-6066-11e4-a52e-4f735466cecf";

    /// Without most of them it would call hosts of its vendor.
    private static final List<String> ARGUMENTS = List.of(
            "--headless",
            "--disable-gpu",
            "--disable-quic",
            "--no-first-run",
            "--disable-background-networking",
            "--disable-component-update",
            "--disable-sync",
            "--window-size=1280,900",
            "--host-resolver-rules=MAP other.test 127.0.0.1");

    private final HttpClient http = HttpClient.newHttpClient();
    private final ChildProcess driver;
    private final URI session;

    private Browser(ChildProcess driver, URI server) {
        this.driver = driver;
        var arguments = new ArrayList<>(ARGUMENTS);
        if (System.getProperty("user.name").equals("root")) arguments.add("--no-sandbox");
        var options = Map.of("binary", program("chromium"), "args", arguments);
        var capabilities = Map.of(
                "alwaysMatch",
                Map.of("browserName", "chrome", "acceptInsecureCerts", true, "goog:chromeOptions", options));
        var created = send("POST", server.resolve("/session"), Map.of("capabilities", capabilities));
        this.session = server.resolve("/session/" + created.get("sessionId").asText());
    }

    /// Fails if Chromium or its driver is not installed.
    static Browser open() {
        int port = Ports.free();
        var driver =
                ChildProcess.start("chromedriver", Path.of("."), List.of(program("chromedriver"), "--port=" + port));
        var server = URI.create("http://127.0.0.1:" + port);
        try {
            Await.until("chromedriver", () -> isReady(server));
            return new Browser(driver, server);
        } catch (RuntimeException | Error e) {
            driver.close();
            throw e;
        }
    }

    private static boolean isReady(URI server) throws InterruptedException {
        try (var http = HttpClient.newHttpClient()) {
            var status =
                    http.send(HttpRequest.newBuilder(server.resolve("/status")).build(), BodyHandlers.ofString());
            return status.statusCode() == 200;
        } catch (IOException _) {
            return false; // it does not listen yet
        }
    }

    private static String program(String name) {
        return Programs.find(name, "chromium chromium-driver");
    }

    void open(URI page) {
        send("POST", "url", Map.of("url", page.toString()));
    }

    /// Lays pages out for a screen of this width in pixels; 0 for that of the window.
    void setWidth(int width) {
        var screen = Map.of("width", width, "height", 0, "deviceScaleFactor", 0, "mobile", false);
        send("POST", "goog/cdp/execute", Map.of("cmd", "Emulation.setDeviceMetricsOverride", "params", screen));
    }

    /// The cookies that a request for this address would have.
    JsonNode cookiesFor(URI uri) {
        var urls = Map.of("urls", List.of(uri.toString()));
        return send("POST", "goog/cdp/execute", Map.of("cmd", "Network.getCookies", "params", urls))
                .path("cookies");
    }

    /// Runs a script in the page, and returns what it returns.
    JsonNode run(String script, Object... arguments) {
        return send("POST", "execute/sync", Map.of("script", script, "args", List.of(arguments)));
    }

    /// The text that a user sees in the first element with this CSS selector; waits until there is one.
    String text(String selector) {
        return send("GET", "element/" + element(selector) + "/text", Map.of()).asText();
    }

    /// Waits until the page shows a text.
    void awaitText(String selector, String text) {
        Await.until(
                "'%s' in %s".formatted(text, selector),
                TIMEOUT,
                () -> run(
                                "return [...document.querySelectorAll(arguments[0])].some(one => one.innerText.includes(arguments[1]))",
                                selector,
                                text)
                        .asBoolean());
    }

    void click(String selector) {
        awaitPreview();
        send("POST", "element/" + element(selector) + "/click", Map.of());
    }

    /// Clicks the button or link with this text.
    void clickText(String text) {
        awaitPreview();
        var xpath = "//*[self::button or self::a][normalize-space()='%s']".formatted(text);
        send("POST", "element/" + element("xpath", xpath) + "/click", Map.of());
    }

    /// The buttons of a dialog move when its preview arrives.
    private void awaitPreview() {
        Await.until(
                "a preview",
                TIMEOUT,
                () -> elements("css selector", "[aria-busy=true]").isEmpty());
    }

    /// Types into a field, after what it has.
    void type(String selector, String text) {
        send("POST", "element/" + element(selector) + "/value", Map.of("text", text));
    }

    private String element(String selector) {
        return element("css selector", selector);
    }

    private String element(String strategy, String selector) {
        Await.until(selector, TIMEOUT, () -> !elements(strategy, selector).isEmpty());
        return elements(strategy, selector).get(0).get(ELEMENT).asText();
    }

    private JsonNode elements(String strategy, String selector) {
        return send("POST", "elements", Map.of("using", strategy, "value", selector));
    }

    private JsonNode send(String method, String path, Map<String, ?> body) {
        return send(method, URI.create(session + "/" + path), body);
    }

    private JsonNode send(String method, URI uri, Map<String, ?> body) {
        try {
            var content = method.equals("POST")
                    ? BodyPublishers.ofString(JSON.writeValueAsString(body))
                    : BodyPublishers.noBody();
            var response = http.send(
                    HttpRequest.newBuilder(uri)
                            .timeout(TIMEOUT)
                            .method(method, content)
                            .build(),
                    BodyHandlers.ofString());
            var value = JSON.readTree(response.body()).get("value");
            if (response.statusCode() == 200) return value;
            throw new AssertionError("%s: %s".formatted(uri, value.get("message")));
        } catch (IOException e) {
            throw new AssertionError(uri.toString(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    /// Saves what the page looks like.
    void savePicture(Path file) throws IOException {
        Files.write(
                file,
                Base64.getDecoder().decode(send("GET", "screenshot", Map.of()).asText()));
    }

    @Override
    public void close() {
        try {
            send("DELETE", session, Map.of());
        } finally {
            driver.close();
            http.close();
        }
    }
}
