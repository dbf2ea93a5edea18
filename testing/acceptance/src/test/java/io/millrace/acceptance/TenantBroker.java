package io.millrace.acceptance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// A broker with access control. Anonymous clients may do everything; users log in at a second listener.
final class TenantBroker implements AutoCloseable {

    static final String PASSWORD = "a long password";

    final BrokerProcess process;
    final HttpApi api;

    TenantBroker(Map<String, String> more) {
        this(more, IntUnaryOperator.identity());
    }

    /// @param proxy turns the port of the listener for users into the port that it advertises
    TenantBroker(Map<String, String> more, IntUnaryOperator proxy) {
        var settings = new HashMap<>(more);
        settings.putAll(BrokerSetup.ACCESS_CONTROL);
        int logins = Ports.free();
        process = BrokerProcess.start(settings, new BrokerSetup.Detour(logins, proxy.applyAsInt(logins)));
        api = HttpApi.of(process);
    }

    /// Runs a command whose arguments have no spaces, and returns what it prints.
    String run(String command) {
        return String.join("\n", Millrace.run(process.bootstrap(), command.split(" ")));
    }

    /// Creates a user without rights, and returns the REST API as this user sees it.
    HttpApi createUser(String name) {
        api.expect(201, "POST", "users", "{\"name\": \"%s\", \"password\": \"%s\"}".formatted(name, PASSWORD));
        return api.as(name, PASSWORD);
    }

    /// Writes the file for `--command-config` of a user.
    Path commandConfig(String user, Path directory) throws IOException {
        return Files.write(
                directory.resolve(user + ".properties"),
                settings(user).entrySet().stream().map(Object::toString).toList());
    }

    /// @param user     empty for an anonymous client
    /// @param settings as `name=value`
    KafkaProducer<String, String> producer(String user, String... settings) {
        return new KafkaProducer<>(settings(user, settings), new StringSerializer(), new StringSerializer());
    }

    KafkaConsumer<String, String> consumer(String user, String... settings) {
        return new KafkaConsumer<>(settings(user, settings), new StringDeserializer(), new StringDeserializer());
    }

    Map<String, Object> settings(String user, String... more) {
        var settings = new HashMap<String, Object>();
        settings.put("bootstrap.servers", user.isEmpty() ? process.bootstrap() : process.detourBootstrap());
        settings.put("auto.offset.reset", "earliest");
        settings.put("enable.auto.commit", "false");
        if (!user.isEmpty()) {
            settings.put("security.protocol", "SASL_PLAINTEXT");
            settings.put("sasl.mechanism", "SCRAM-SHA-512");
            settings.put(
                    "sasl.jaas.config",
                    "%s required username=\"%s\" password=\"%s\";"
                            .formatted(ScramLoginModule.class.getName(), user, PASSWORD));
        }
        for (var setting : more) {
            var parts = setting.split("=", 2);
            settings.put(parts[0], parts[1]);
        }
        return settings;
    }

    @Override
    public void close() {
        process.close();
    }
}
