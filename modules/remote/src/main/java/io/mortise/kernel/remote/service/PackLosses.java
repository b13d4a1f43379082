// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.remote.service;

import io.mortise.kernel.admin.Loss;
import io.mortise.kernel.remote.LossPreview;

import java.util.ArrayList;
import java.util.List;

/** Describes the records of lost packs to the guard. */
public final class PackLosses {
    private PackLosses() {}

    /** Returns a loss that only a preview of exactly the same records confirms. */
    public static Loss of(LossPreview.Findings found) {
        List<String> findings = new ArrayList<>(found.lost());
        found.unreachable().forEach(it -> findings.add(it + " does not answer, and may have them"));
        found.unchecked().forEach(it -> findings.add("not checked: " + it));
        String subject =
                found.lost().stream().sorted().toList()
                        + " "
                        + found.packs().stream().map(Object::toString).sorted().toList();
        return new Loss(
                found.lostRecords(),
                0,
                findings,
                found.lostRecords() == 0 ? List.of() : List.of(Loss.mark(subject, 0)));
    }
}
