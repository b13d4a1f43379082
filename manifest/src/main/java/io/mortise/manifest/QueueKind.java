// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import java.util.List;

/** AMQP's durable queues and streams. The broker refuses to change one. */
final class QueueKind extends TopologyKind {
    static final QueueKind INSTANCE = new QueueKind();

    private static final List<Field> FIELDS =
            List.of(
                    Field.required("name", "The name of a durable AMQP queue or stream."),
                    Field.optional(
                            "arguments",
                            Field.Type.TABLE,
                            "All arguments, such as x-queue-type: quorum. They cannot change."));

    private QueueKind() {}

    @Override
    public String name() {
        return "queue";
    }

    @Override
    public List<Field> fields() {
        return FIELDS;
    }

    @Override
    ObjectNode defaults() {
        ObjectNode defaults = JsonNodeFactory.instance.objectNode();
        return defaults.set("arguments", defaults.objectNode());
    }

    @Override
    void compare(Planner planner) {
        changed(planner.validate(this, BATCH_SIZE))
                .forEach(it -> create(planner, Stage.EXCHANGES_AND_QUEUES, it));
        for (String name : surplus(planner)) {
            planner.addDeletionOfData(
                    Stage.DELETE_EXCHANGES_AND_QUEUES,
                    deletion(planner, name),
                    () -> delete(planner, name));
        }
    }
}
