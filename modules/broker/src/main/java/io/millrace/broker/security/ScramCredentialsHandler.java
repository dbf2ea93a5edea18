package io.millrace.broker.security;

import io.millrace.metadata.image.ScramCredential;
import io.millrace.metadata.image.ScramUser;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.ErrorMessages;
import io.millrace.request.RequestContext;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.protocol.Errors;

/// DescribeUserScramCredentials, version 0: the mechanisms with which users can log in. Never returns a secret.
public final class ScramCredentialsHandler
        implements ApiHandler<DescribeUserScramCredentialsRequestData, DescribeUserScramCredentialsResponseData> {

    @Override
    public Promise<DescribeUserScramCredentialsResponseData> handle(
            RequestContext context, DescribeUserScramCredentialsRequestData request) {
        var access = context.image().accessControl();
        var response = new DescribeUserScramCredentialsResponseData().setErrorMessage("");
        if (request.users() == null || request.users().isEmpty()) {
            credentialsByUser(access.scramCredentials())
                    .forEach((user, infos) -> response.results().add(result(user, infos)));
            return Promise.completed(response);
        }
        var requested = new TreeMap<ScramUser, ScramCredential>();
        for (var user : request.users())
            for (var password : access.passwordsOfUser(user.name()))
                requested.put(
                        password,
                        Objects.requireNonNull(access.scramCredentials().get(password)));
        var credentials = credentialsByUser(requested);
        var codes = new TreeMap<String, Errors>();
        for (var user : request.users()) {
            var code = credentials.containsKey(user.name()) ? Errors.NONE : Errors.RESOURCE_NOT_FOUND;
            codes.merge(user.name(), code, (_, _) -> Errors.DUPLICATE_RESOURCE);
        }
        codes.forEach((user, code) -> response.results()
                .add(
                        code == Errors.NONE
                                ? result(user, credentials.getOrDefault(user, List.of()))
                                : new DescribeUserScramCredentialsResult()
                                        .setUser(user)
                                        .setErrorCode(context.countError(code).code())
                                        .setErrorMessage(ErrorMessages.shorten(
                                                code == Errors.DUPLICATE_RESOURCE
                                                        ? "The request has user %s more than once".formatted(user)
                                                        : "User %s has no SCRAM credentials".formatted(user)))));
        return Promise.completed(response);
    }

    private static Map<String, Collection<CredentialInfo>> credentialsByUser(Map<ScramUser, ScramCredential> all) {
        var byUser = new TreeMap<String, TreeMap<String, CredentialInfo>>();
        all.forEach((user, credential) -> byUser.computeIfAbsent(user.name(), _ -> new TreeMap<>())
                .put(
                        user.mechanism(),
                        new CredentialInfo()
                                .setMechanism(ScramMechanism.fromMechanismName(user.mechanism())
                                        .type())
                                .setIterations(credential.iterations())));
        var infos = new TreeMap<String, Collection<CredentialInfo>>();
        byUser.forEach((user, byMechanism) -> infos.put(user, byMechanism.values()));
        return infos;
    }

    private static DescribeUserScramCredentialsResult result(String user, Collection<CredentialInfo> infos) {
        return new DescribeUserScramCredentialsResult()
                .setUser(user)
                .setErrorCode(Errors.NONE.code())
                .setCredentialInfos(List.copyOf(infos));
    }
}
