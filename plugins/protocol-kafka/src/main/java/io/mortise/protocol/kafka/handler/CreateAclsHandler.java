// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.session.Identity;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Operation;

import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Handles CreateAcls by adding a rule for each valid ACL in one atomic change. Runs outside the
 * event loop.
 */
record CreateAclsHandler(SecurityAdministration security)
        implements RequestHandler<CreateAclsRequestData> {
    @Override
    public void handle(Request<CreateAclsRequestData> request) {
        Identity client = request.connection().identity();
        List<AclCreation> creations = request.message().creations();
        ApiError denied = security.onUsersAndRules(client, Operation.ALTER);
        ApiError ofAll = denied.isFailure() ? denied : Acls.fault(creations.size());
        Set<AccessRule> rules = new LinkedHashSet<>();
        var response = new CreateAclsResponseData();
        for (AclCreation creation : creations) {
            ApiError error = ofAll.isFailure() ? ofAll : add(client, creation, rules);
            response.results()
                    .add(
                            new AclCreationResult()
                                    .setErrorCode(error.error().code())
                                    .setErrorMessage(error.message()));
        }
        Completions changes = new Completions();
        if (!rules.isEmpty()) {
            changes.add(
                    security.access().change(List.of(), rules),
                    (error, message) ->
                            response.results().stream()
                                    .filter(it -> it.errorCode() == Errors.NONE.code())
                                    .forEach(
                                            it ->
                                                    it.setErrorCode(error.code())
                                                            .setErrorMessage(message)));
        }
        changes.then(() -> request.respond(response));
    }

    private ApiError add(Identity client, AclCreation creation, Set<AccessRule> rules) {
        try {
            AccessRule rule = Acls.rule(client.principal().tenant(), creation);
            String fault = security.access().fault(rule);
            if (fault != null) {
                return new ApiError(Errors.INVALID_REQUEST, fault);
            }
            ApiError error = security.onRule(client, rule);
            if (error.isSuccess()) {
                rules.add(rule);
            }
            return error;
        } catch (IllegalArgumentException e) {
            return new ApiError(Errors.INVALID_REQUEST, e.getMessage());
        }
    }
}
