// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;
import io.mortise.spi.security.Operation;

import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles ListPartitionReassignments. The list is always empty, because {@link
 * AlterReassignmentsHandler} completes or refuses each reassignment immediately.
 */
public final class ListReassignmentsHandler
        implements RequestHandler<ListPartitionReassignmentsRequestData> {
    @Override
    public void handle(Request<ListPartitionReassignmentsRequestData> request) {
        var response = new ListPartitionReassignmentsResponseData().setErrorMessage(null);
        if (!Access.cluster(request.connection().identity(), Operation.DESCRIBE)) {
            Errors denied = Errors.CLUSTER_AUTHORIZATION_FAILED;
            response.setErrorCode(denied.code()).setErrorMessage(denied.message());
        }
        request.respond(response);
    }
}
