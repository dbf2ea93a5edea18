package io.millrace.node.token;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.nimbusds.jose.util.JSONObjectUtils;
import io.millrace.request.login.TokenVerifier;
import java.text.ParseException;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UserClaimsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            groups          | "groups": ["b", "a"]               | [Group:a, Group:b]
            groups          | "groups": "a, b"                   | [Group:a, b]
            groups          | "groups": ["User:admin"]           | [Group:User:admin]
            groups          | "roles": ["a"]                     | []
            ''              | "groups": [1]                      | []
            realm.roles     | "realm": {"roles": ["a"]}          | [Group:a]
            urn:example.org | "urn:example.org": ["a"]           | [Group:a]
            app.io.roles    | "app.io": {"roles": ["a"]}         | [Group:a]
            x.y.roles       | "x": {}, "x.y": {"roles": ["a"]}   | [Group:a]
            realm.roles     | "realm": {}                        | []
            realm.roles     | "realm": [{"roles": ["a"]}]        | invalid
            realm.roles     | "_claim_names": {"realm": "src1"}  | invalid
            groups          | "groups": ["a", null]              | invalid
            groups          | "groups": {"a": true}              | invalid
            groups          | "_claim_names": {"groups": "src1"} | invalid
            """)
    void groupsAreReadCompletelyOrTheTokenIsInvalid(String claim, String member, String expected)
            throws ParseException {
        var claims = JSONObjectUtils.parse("{\"sub\": \"ann\", " + member + "}");
        var result = new UserClaims("sub", claim).read(claims, Duration.ofMinutes(1));
        assertEquals(
                expected,
                result instanceof TokenVerifier.Result.Valid valid
                        ? valid.groups().toString()
                        : "invalid");
    }

    @ParameterizedTest
    @CsvSource({
        "email, false, false",
        "email, '\"False\"', false",
        "phone_number, 0, false",
        "email, true, true",
        "email, null, false",
        "email, '\"true\"', true",
        "sub, false, true"
    })
    void anUnverifiedAddressNamesNobody(String claim, String flag, boolean isValid) throws ParseException {
        var claims = JSONObjectUtils.parse("{\"%1$s\": \"ann\", \"%1$s_verified\": %2$s}".formatted(claim, flag));

        assertEquals(
                isValid,
                new UserClaims(claim, "").read(claims, Duration.ofMinutes(1)) instanceof TokenVerifier.Result.Valid);
    }
}
