// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.session.Identity;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Operation;

import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Handles AlterUserScramCredentials (KIP-554), which adds, changes and removes the broker's users.
 * Runs outside the event loop.
 */
record AlterUserScramCredentialsHandler(SecurityAdministration security)
        implements RequestHandler<AlterUserScramCredentialsRequestData> {
    @Override
    public void handle(Request<AlterUserScramCredentialsRequestData> request) {
        Identity client = request.connection().identity();
        Map<String, ScramChange> byUser = new LinkedHashMap<>();
        request.message()
                .deletions()
                .forEach(it -> byUser.computeIfAbsent(it.name(), _ -> new ScramChange()).add(it));
        request.message()
                .upsertions()
                .forEach(it -> byUser.computeIfAbsent(it.name(), _ -> new ScramChange()).add(it));
        List<AccessRule> rules = security.rulesForUsers(client);
        ApiError denied = security.onUsersAndRules(client, Operation.ALTER);
        // Check all changes before applying any: creating the first user ends unrestricted access.
        var response = new AlterUserScramCredentialsResponseData();
        byUser.forEach(
                (user, change) -> {
                    ApiError error =
                            denied.isFailure() ? denied : security.takeOver(client, user, rules);
                    error = error.isFailure() ? error : security.onName(client, user);
                    error = error.isFailure() ? error : change.fault();
                    response.results()
                            .add(
                                    new AlterUserScramCredentialsResult()
                                            .setUser(user)
                                            .setErrorCode(error.error().code())
                                            .setErrorMessage(error.message()));
                });
        Completions changes = new Completions();
        for (AlterUserScramCredentialsResult result : response.results()) {
            if (result.errorCode() == Errors.NONE.code()) {
                ScramChange change = Objects.requireNonNull(byUser.get(result.user()));
                changes.add(
                        security.access()
                                .users()
                                .update(client.principal().tenant(), result.user(), change::apply),
                        (error, message) ->
                                result.setErrorCode(ofUser(error).code()).setErrorMessage(message));
            }
        }
        changes.then(() -> request.respond(response));
    }

    /**
     * Maps INVALID_REQUEST, with which the user store refuses an invalid name, to
     * UNACCEPTABLE_CREDENTIAL.
     */
    private static Errors ofUser(Errors error) {
        return error == Errors.INVALID_REQUEST ? Errors.UNACCEPTABLE_CREDENTIAL : error;
    }
}
