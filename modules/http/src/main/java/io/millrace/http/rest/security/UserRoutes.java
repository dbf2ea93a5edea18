package io.millrace.http.rest.security;

import io.millrace.client.Call;
import io.millrace.client.KafkaSession;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.jspecify.annotations.Nullable;

/// `/api/v1/users`: the users that log in with a password. The cluster gets only what SCRAM derives from it.
public final class UserRoutes {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int MIN_PASSWORD_LENGTH = 8;

    /// As `millrace user create` has it.
    private static final int ITERATIONS = 8_192;

    private static final ScramMechanism DEFAULT_MECHANISM = ScramMechanism.SCRAM_SHA_512;
    private static final String EXAMPLE = "for example {\"name\": \"billing\", \"password\": \"...\"}";

    private record User(String name, String password) {}

    private UserRoutes() {}

    /// `GET users`.
    public static RestResponse list(RestRequest request) throws Problem, IOException, InterruptedException {
        var users = users(request.kafka());
        return RestResponse.json(200, out -> {
            out.startObject().startArray("users");
            users.forEach((name, mechanisms) -> {
                out.startObject().field("name", name).startArray("mechanisms");
                for (var mechanism : mechanisms) out.value(mechanism.mechanismName());
                out.endArray().endObject();
            });
            out.endArray().endObject();
        });
    }

    /// `POST users`.
    public static RestResponse create(RestRequest request) throws Problem, IOException, InterruptedException {
        var user = parse(request);
        if (user.name().isEmpty()) throw Problem.invalid("the name is missing", EXAMPLE);
        if (users(request.kafka()).containsKey(user.name()))
            throw Problem.of(
                    409,
                    "conflict",
                    "user %s exists".formatted(user.name()),
                    "to change its password: PUT /api/v1/users/{name}");
        setPassword(request.kafka(), user.name(), user.password(), List.of(DEFAULT_MECHANISM));
        return RestResponse.json(
                201, out -> out.startObject().field("name", user.name()).endObject());
    }

    /// Changes the password for every mechanism of the user, so that the old one is of no use any more.
    public static RestResponse setPassword(RestRequest request) throws Problem, IOException, InterruptedException {
        var name = request.parameter("user");
        var mechanisms = mechanisms(request.kafka(), name);
        setPassword(request.kafka(), name, parse(request).password(), mechanisms);
        return RestResponse.json(
                200, out -> out.startObject().field("name", name).endObject());
    }

    /// `DELETE users/{user}`.
    public static RestResponse delete(RestRequest request) throws Problem, IOException, InterruptedException {
        var name = request.parameter("user");
        for (var mechanism : mechanisms(request.kafka(), name))
            alter(
                    request.kafka(),
                    name,
                    new AlterUserScramCredentialsRequestData()
                            .setDeletions(List.of(
                                    new ScramCredentialDeletion().setName(name).setMechanism(mechanism.type()))));
        return RestResponse.json(
                200, out -> out.startObject().field("name", name).endObject());
    }

    private static User parse(RestRequest request) throws Problem {
        return RequestJson.parse(request.body().array(), EXAMPLE, json -> {
            var name = "";
            var password = "";
            for (var field = json.nextField(); field != null; field = json.nextField()) {
                switch (field) {
                    case "name" -> name = json.text();
                    case "password" -> password = json.text();
                    default -> throw json.unknownField();
                }
            }
            if (password.length() < MIN_PASSWORD_LENGTH)
                throw json.invalid("the password has %d characters; it needs at least %d"
                        .formatted(password.length(), MIN_PASSWORD_LENGTH));
            return new User(name, password);
        });
    }

    private static List<ScramMechanism> mechanisms(KafkaSession kafka, String name)
            throws Problem, IOException, InterruptedException {
        var mechanisms = users(kafka).get(name);
        if (mechanisms == null)
            throw Problem.of(404, "no such user", "there is no user " + name, "list them with: GET /api/v1/users");
        return mechanisms;
    }

    private static Map<String, List<ScramMechanism>> users(KafkaSession kafka)
            throws Problem, IOException, InterruptedException {
        var response = kafka.send(Call.of(new DescribeUserScramCredentialsRequestData().setUsers(null)), TIMEOUT);
        require(response.errorCode(), response.errorMessage(), "the users");
        var users = new TreeMap<String, List<ScramMechanism>>();
        for (var user : response.results())
            users.put(
                    user.user(),
                    user.credentialInfos().stream()
                            .map(credential -> mechanism(credential.mechanism()))
                            .toList());
        return users;
    }

    private static ScramMechanism mechanism(byte type) {
        return type == ScramMechanism.SCRAM_SHA_256.type()
                ? ScramMechanism.SCRAM_SHA_256
                : ScramMechanism.SCRAM_SHA_512;
    }

    /// One request for each mechanism, because a request may change a user only once.
    private static void setPassword(KafkaSession kafka, String name, String password, List<ScramMechanism> mechanisms)
            throws Problem, IOException, InterruptedException {
        for (var mechanism : mechanisms) {
            try {
                var formatter = new ScramFormatter(mechanism);
                var salt = formatter.secureRandomBytes();
                var change = new ScramCredentialUpsertion()
                        .setName(name)
                        .setMechanism(mechanism.type())
                        .setIterations(ITERATIONS)
                        .setSalt(salt)
                        .setSaltedPassword(formatter.saltedPassword(password, salt, ITERATIONS));
                alter(kafka, name, new AlterUserScramCredentialsRequestData().setUpsertions(List.of(change)));
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("this JDK does not support " + mechanism.mechanismName(), e);
            }
        }
    }

    private static void alter(KafkaSession kafka, String name, AlterUserScramCredentialsRequestData change)
            throws Problem, IOException, InterruptedException {
        var response = kafka.send(Call.of(change), TIMEOUT);
        for (var result : response.results()) require(result.errorCode(), result.errorMessage(), "user " + name);
    }

    private static void require(short code, @Nullable String message, String what) throws Problem {
        if (code != Errors.NONE.code()) throw Problem.of(Errors.forCode(code), Optional.ofNullable(message), what);
    }
}
