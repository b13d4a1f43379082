// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.notice;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage.DefinitionKey;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionPut;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionRemoved;
import io.mortise.kernel.node.ActiveNode;
import io.mortise.kernel.node.AlarmKind;
import io.mortise.kernel.node.NodeCore;
import io.mortise.kernel.node.NodeService;
import io.mortise.kernel.runtime.Stages;
import io.mortise.spi.security.Operation;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Stores an operator's notice of maintenance. Every node shows it, and it raises an alarm. */
public final class NoticeService implements NodeService {
    private static final int MAX_LENGTH = 500;
    private static final DefinitionKey KEY = new DefinitionKey("$notice", "text");
    private static final AlarmKind MAINTENANCE =
            new AlarmKind(900, "maintenance", "maintenance is announced");

    /** A node's copy of the notice, whose text is null if there is none. */
    public record Notice(int nodeId, @Nullable String text) {}

    @Override
    public int order() {
        return 900;
    }

    @Override
    public List<AlarmKind> alarmKinds() {
        return List.of(MAINTENANCE);
    }

    @Override
    public void addNodeRoutes(NodeCore node, AdminRouter router) {
        router.nodeRoute(
                "GET",
                "/notice",
                Right.toBroker(Operation.DESCRIBE),
                _ -> new Notice(router.node().nodeId(), text(node)));
    }

    @Override
    public void activate(ActiveNode node) {
        NodeCore core = node.core();
        Right right = Right.toBroker(Operation.ALTER);
        node.admin().route("PUT", "/notice/text", right, call -> commit(core, put(call)));
        node.admin()
                .route(
                        "DELETE",
                        "/notice/text",
                        right,
                        _ -> commit(core, new DefinitionRemoved(KEY.plugin(), KEY.name())));
        core.alarms().add(MAINTENANCE, () -> Stream.ofNullable(text(core)));
    }

    private static @Nullable String text(NodeCore node) {
        return node.environment().metadata().image().definitions().find(KEY);
    }

    private static MetadataRecord put(AdminCall call) {
        String text = call.body("text").text("text");
        if (text.length() > MAX_LENGTH) {
            throw AdminCall.invalid("'text' is longer than " + MAX_LENGTH + " characters");
        }
        return new DefinitionPut(KEY.plugin(), KEY.name(), text);
    }

    private static Map<String, Object> commit(NodeCore node, MetadataRecord record) {
        Stages.join(node.environment().metadata().change(_ -> Metadata.Change.of(List.of(record))));
        return Map.of();
    }
}
