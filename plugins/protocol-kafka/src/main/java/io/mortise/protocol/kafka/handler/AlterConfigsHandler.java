// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.GroupConfigs;
import io.mortise.protocol.kafka.handler.ConfigEdits.Edit;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;

import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterConfigsResponseData.AlterConfigsResourceResponse;

import java.util.List;

/**
 * Handles AlterConfigs, which replaces the configs of topics and groups. Configs that the request
 * omits are reset.
 */
public final class AlterConfigsHandler implements RequestHandler<AlterConfigsRequestData> {
    private final Services services;
    private final GroupConfigs groups;

    public AlterConfigsHandler(Services services, GroupConfigs groups) {
        this.services = services;
        this.groups = groups;
    }

    @Override
    public void handle(Request<AlterConfigsRequestData> request) {
        var response = new AlterConfigsResponseData();
        var change =
                new ConfigChange(
                        services, groups, request.connection(), request.message().validateOnly());
        for (AlterConfigsResource asked : request.message().resources()) {
            var answer =
                    new AlterConfigsResourceResponse()
                            .setResourceType(asked.resourceType())
                            .setResourceName(asked.resourceName())
                            .setErrorMessage(null);
            response.responses().add(answer);
            List<Edit> edits =
                    asked.configs().stream()
                            .map(it -> new Edit(it.name(), OpType.SET.id(), it.value()))
                            .toList();
            change.apply(
                    asked.resourceType(),
                    asked.resourceName(),
                    new ConfigEdits(edits, true),
                    (error, message) -> answer.setErrorCode(error.code()).setErrorMessage(message));
        }
        change.then(() -> request.respond(response));
    }
}
