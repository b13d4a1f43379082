// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.registry.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.MissingNode;

import io.mortise.registry.type.SchemaType;
import io.mortise.spi.TenantId;
import io.mortise.spi.testing.MemoryDefinitions;

import org.junit.jupiter.api.Test;

import java.util.List;

class InterruptedChangeTest {
    private static final TenantId TENANT = TenantId.DEFAULT;

    private static Candidate candidate(Store.Change change, String type) {
        var declared =
                new Declaration(
                        SchemaType.AVRO, '"' + type + '"', List.of(), MissingNode.getInstance());
        return new Schemas(change.catalog()).candidate(declared, false);
    }

    @Test
    void anImportReplacesASchemaThatNoSubjectHas() {
        try (var store = new Store(new MemoryDefinitions(), Long.MAX_VALUE, () -> -1)) {
            store.change(
                    TENANT,
                    change -> {
                        change.put(Catalog.SCHEMA + 1, candidate(change, "int").definition(null));
                        return true;
                    });

            Registrar.Result result =
                    store.change(
                            TENANT,
                            change ->
                                    new Registrar(change, "orders")
                                            .copy(
                                                    candidate(change, "string"),
                                                    new Registrar.Wish(1, 1, null, false),
                                                    false));

            assertThat(result.version().id()).isEqualTo(1);
            assertThat(store.catalog(TENANT).schema(1).text()).isEqualTo("\"string\"");
        }
    }
}
