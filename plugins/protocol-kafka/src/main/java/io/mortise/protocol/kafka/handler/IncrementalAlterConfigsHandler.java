// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.GroupConfigs;
import io.mortise.protocol.kafka.handler.ConfigEdits.Edit;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;

import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;

import java.util.List;

/** Handles IncrementalAlterConfigs, which changes individual configs of topics and groups. */
public final class IncrementalAlterConfigsHandler
        implements RequestHandler<IncrementalAlterConfigsRequestData> {
    private final Services services;
    private final GroupConfigs groups;

    public IncrementalAlterConfigsHandler(Services services, GroupConfigs groups) {
        this.services = services;
        this.groups = groups;
    }

    @Override
    public void handle(Request<IncrementalAlterConfigsRequestData> request) {
        var response = new IncrementalAlterConfigsResponseData();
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
                            .map(it -> new Edit(it.name(), it.configOperation(), it.value()))
                            .toList();
            change.apply(
                    asked.resourceType(),
                    asked.resourceName(),
                    new ConfigEdits(edits, false),
                    (error, message) -> answer.setErrorCode(error.code()).setErrorMessage(message));
        }
        change.then(() -> request.respond(response));
    }
}
