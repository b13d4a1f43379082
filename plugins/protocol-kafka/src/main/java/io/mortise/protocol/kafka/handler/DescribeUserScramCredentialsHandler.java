// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.session.Identity;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ScramKeys;
import io.mortise.spi.security.StoredCredential;
import io.mortise.spi.security.UserStore;

import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Handles DescribeUserScramCredentials, which returns mechanisms and iteration counts but no
 * secrets. Runs outside the event loop.
 */
record DescribeUserScramCredentialsHandler(SecurityAdministration security)
        implements RequestHandler<DescribeUserScramCredentialsRequestData> {
    @Override
    public void handle(Request<DescribeUserScramCredentialsRequestData> request) {
        Identity client = request.connection().identity();
        TenantId tenant = client.principal().tenant();
        List<UserName> asked = Objects.requireNonNullElse(request.message().users(), List.of());
        ApiError error = security.onUsersAndRules(client, Operation.DESCRIBE);
        var response =
                new DescribeUserScramCredentialsResponseData()
                        .setErrorCode(error.error().code())
                        .setErrorMessage(error.message());
        if (error.isSuccess() && asked.isEmpty()) {
            security.access().users().all(tenant).stream()
                    .map(user -> describe(tenant, user.name()))
                    .filter(result -> result.errorCode() == Errors.NONE.code())
                    .forEach(response.results()::add);
        } else if (error.isSuccess()) {
            Map<String, DescribeUserScramCredentialsResult> byUser = new LinkedHashMap<>();
            for (UserName user : asked) {
                byUser.merge(
                        user.name(),
                        describe(tenant, user.name()),
                        (_, _) ->
                                refused(
                                        user.name(),
                                        Errors.DUPLICATE_RESOURCE,
                                        "the request names this user twice"));
            }
            response.results().addAll(byUser.values());
        }
        request.respond(response);
    }

    private DescribeUserScramCredentialsResult describe(TenantId tenant, String name) {
        UserStore.StoredUser user = security.access().users().find(tenant, name);
        List<ScramKeys> scram =
                user == null ? List.of() : StoredCredential.parse(user.credential()).scram();
        if (scram.isEmpty()) {
            return refused(
                    name,
                    Errors.RESOURCE_NOT_FOUND,
                    "the user does not exist or has no SCRAM credentials");
        }
        var result = new DescribeUserScramCredentialsResult().setUser(name).setErrorMessage(null);
        for (ScramKeys keys : scram) {
            result.credentialInfos()
                    .add(
                            new CredentialInfo()
                                    .setMechanism(ScramChange.code(keys.mechanism()))
                                    .setIterations(keys.iterations()));
        }
        return result;
    }

    private static DescribeUserScramCredentialsResult refused(
            String name, Errors error, String why) {
        return new DescribeUserScramCredentialsResult()
                .setUser(name)
                .setErrorCode(error.code())
                .setErrorMessage(why);
    }
}
