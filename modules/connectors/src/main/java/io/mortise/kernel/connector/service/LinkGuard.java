// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.service;

import io.mortise.kernel.admin.Guard;
import io.mortise.kernel.admin.Loss;
import io.mortise.kernel.connector.link.LinkConsent;
import io.mortise.kernel.connector.link.LinkFinding;

import java.util.List;
import java.util.stream.Stream;

/** Applies the guard to one request that promotes, reverts or ends a link. Not thread-safe. */
final class LinkGuard {
    private final Guard guard;
    private final List<Loss> constant;
    private Loss loss = Loss.NONE;

    /**
     * Creates the guard of a request.
     *
     * @param consequences what the request gives up in any case, which never refuses it
     */
    LinkGuard(Guard guard, List<Loss> consequences) {
        this.guard = guard;
        this.constant = List.copyOf(consequences);
    }

    LinkConsent consent() {
        return new LinkConsent(guard.isForced(), guard.isConfirmation(), this::admit);
    }

    /** Records a loss. Refuses a confirmation if that is more than its preview showed. */
    void admit(List<LinkFinding> findings) {
        loss =
                Loss.sum(
                        Stream.concat(findings.stream().map(LinkGuard::loss), constant.stream())
                                .toList());
        guard.admit(loss);
    }

    private static Loss loss(LinkFinding finding) {
        return new Loss(
                finding.records(),
                0,
                List.of(finding.message()),
                List.of(Loss.mark(finding.subject(), finding.extent())));
    }

    /** Returns a route's own answer together with the recorded loss. */
    Object answer(Object own) {
        return guard.answer(own, loss);
    }
}
