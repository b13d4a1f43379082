// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** The kinds of resources. */
final class Kinds {
    /** In the order of an export. {@link Stage} decides the order of changes. */
    static final List<Kind> ALL =
            List.of(
                    TenantKind.INSTANCE,
                    TopicKind.INSTANCE,
                    ExchangeKind.INSTANCE,
                    QueueKind.INSTANCE,
                    BindingKind.INSTANCE,
                    PolicyKind.OF_USERS,
                    PolicyKind.OF_OPERATORS,
                    UserKind.INSTANCE,
                    RuleKind.INSTANCE,
                    ConnectorKind.INSTANCE,
                    SubjectKind.INSTANCE);

    private Kinds() {}

    static @Nullable Kind ofSection(String section) {
        return ALL.stream().filter(it -> it.section().equals(section)).findFirst().orElse(null);
    }
}
