// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.service;

import io.mortise.kernel.connector.ConnectorAuthor;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.spi.protocol.Audit;
import io.mortise.spi.security.Principal;

import java.util.List;
import java.util.Map;

/** Records the subjects that links change, in the name of their authors. */
record LinkSchemaAudit(Audit audit, Metadata metadata) {
    private static final int MAX_NAMED_SUBJECTS = 20;

    /** Blocks until the entry is written. */
    void changed(ConnectorDefinition link, List<String> subjects) {
        ConnectorAuthor author = ConnectorAuthor.find(metadata.image(), link.name());
        List<String> named = subjects.stream().limit(MAX_NAMED_SUBJECTS).toList();
        audit.record(
                        new Audit.Change(
                                author == null
                                        ? Principal.ofBroker(link.tenant())
                                        : author.principal(),
                                author == null ? "" : author.host(),
                                "link",
                                "CopySchemas",
                                "link " + link.name(),
                                Map.of(
                                        "count",
                                        String.valueOf(subjects.size()),
                                        "subjects",
                                        String.join(", ", named)),
                                true))
                .toCompletableFuture()
                .join();
    }
}
