// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.session.Identity;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Operation;

import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsMatchingAcl;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DeleteAclsResponse;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Handles DeleteAcls by removing the matching rules in one atomic change. Runs outside the event
 * loop.
 */
record DeleteAclsHandler(SecurityAdministration security)
        implements RequestHandler<DeleteAclsRequestData> {
    @Override
    public void handle(Request<DeleteAclsRequestData> request) {
        Identity client = request.connection().identity();
        List<DeleteAclsFilter> filters = request.message().filters();
        ApiError denied = security.onUsersAndRules(client, Operation.ALTER);
        ApiError ofAll = denied.isFailure() ? denied : Acls.fault(filters.size());
        Map<AccessRule, AclBinding> left =
                Acls.of(ofAll.isFailure() ? List.of() : security.rules(client));
        List<AccessRule> removed = new ArrayList<>();
        var response = new DeleteAclsResponseData();
        for (DeleteAclsFilter asked : filters) {
            AclBindingFilter filter = filter(asked);
            ApiError error = ofAll.isFailure() ? ofAll : Acls.fault(filter);
            response.filterResults()
                    .add(
                            new DeleteAclsFilterResult()
                                    .setErrorCode(error.error().code())
                                    .setErrorMessage(error.message())
                                    .setMatchingAcls(
                                            error.isFailure()
                                                    ? List.of()
                                                    : take(client, filter, left, removed)));
        }
        Completions changes = new Completions();
        if (!removed.isEmpty()) {
            changes.add(
                    security.access().change(removed, List.of()),
                    (error, message) ->
                            response.filterResults().stream()
                                    .filter(it -> !it.matchingAcls().isEmpty())
                                    .forEach(
                                            it ->
                                                    it.setErrorCode(error.code())
                                                            .setErrorMessage(message)
                                                            .setMatchingAcls(List.of())));
        }
        changes.then(() -> request.respond(response));
    }

    /**
     * Removes and returns the matching ACLs. Each ACL is reported only for its first matching
     * filter, which limits the response size.
     */
    private List<DeleteAclsMatchingAcl> take(
            Identity client,
            AclBindingFilter filter,
            Map<AccessRule, AclBinding> left,
            List<AccessRule> removed) {
        List<DeleteAclsMatchingAcl> matching = new ArrayList<>();
        for (var acls = left.entrySet().iterator(); acls.hasNext(); ) {
            var acl = acls.next();
            if (filter.matches(acl.getValue())) {
                ApiError error = security.onRule(client, acl.getKey());
                matching.add(DeleteAclsResponse.matchingAcl(acl.getValue(), error));
                if (error.isSuccess()) {
                    removed.add(acl.getKey());
                }
                acls.remove();
            }
        }
        return matching;
    }

    static AclBindingFilter filter(DeleteAclsFilter asked) {
        return Acls.filter(
                asked.resourceTypeFilter(),
                asked.resourceNameFilter(),
                asked.patternTypeFilter(),
                asked.principalFilter(),
                asked.hostFilter(),
                asked.operation(),
                asked.permissionType());
    }
}
