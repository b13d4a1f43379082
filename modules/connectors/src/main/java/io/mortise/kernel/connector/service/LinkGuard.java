// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.service;

import io.mortise.kernel.admin.Guard;
import io.mortise.kernel.admin.Loss;
import io.mortise.kernel.connector.link.LinkLoss;

import java.util.ArrayList;
import java.util.List;

/** Applies the guard to one request that promotes or ends a link. Not thread-safe. */
final class LinkGuard {
    private final Guard guard;
    private Loss loss = Loss.NONE;

    LinkGuard(Guard guard) {
        this.guard = guard;
    }

    /** Records a loss. Refuses a confirmation if that is more than its preview showed. */
    void admit(LinkLoss found) {
        List<Loss> losses = new ArrayList<>();
        found.findings().forEach(it -> losses.add(Loss.finding(it)));
        found.lags().forEach((topic, lag) -> losses.add(ofLag(topic, lag)));
        loss = Loss.sum(losses);
        guard.admit(loss);
    }

    private static Loss ofLag(String topic, long lag) {
        if (lag < 0) {
            return Loss.finding(
                    "an unknown number of records of topic '" + topic + "' are not copied");
        }
        String finding =
                "%d records of topic '%s' are not copied, as last known".formatted(lag, topic);
        return new Loss(lag, 0, List.of(finding), List.of(Loss.mark(topic, lag)));
    }

    /** Returns a route's own answer together with the recorded loss. */
    Object answer(Object own) {
        return guard.answer(own, loss);
    }
}
