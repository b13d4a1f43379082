// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.session.Identity;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;
import io.mortise.spi.security.Operation;

import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeAclsResponse;

import java.util.List;

/** Handles DescribeAcls, which lists the ACLs that match a filter. Runs outside the event loop. */
record DescribeAclsHandler(SecurityAdministration security)
        implements RequestHandler<DescribeAclsRequestData> {
    @Override
    public void handle(Request<DescribeAclsRequestData> request) {
        Identity client = request.connection().identity();
        DescribeAclsRequestData asked = request.message();
        AclBindingFilter filter =
                Acls.filter(
                        asked.resourceTypeFilter(),
                        asked.resourceNameFilter(),
                        asked.patternTypeFilter(),
                        asked.principalFilter(),
                        asked.hostFilter(),
                        asked.operation(),
                        asked.permissionType());
        ApiError denied = security.onUsersAndRules(client, Operation.DESCRIBE);
        ApiError error = denied.isFailure() ? denied : Acls.fault(filter);
        var response =
                new DescribeAclsResponseData()
                        .setErrorCode(error.error().code())
                        .setErrorMessage(error.message());
        if (error.isSuccess()) {
            List<AclBinding> found =
                    Acls.of(security.rules(client)).values().stream()
                            .filter(filter::matches)
                            .toList();
            response.setResources(DescribeAclsResponse.aclsResources(found));
        }
        request.respond(response);
    }
}
