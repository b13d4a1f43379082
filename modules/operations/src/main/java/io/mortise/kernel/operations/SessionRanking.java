// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.operations;

import io.mortise.kernel.session.SessionDirectory;
import io.mortise.kernel.session.SessionDirectory.SessionState;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts the backlogs of many sessions. The broker stores only their positions, so that means
 * reading the logs, and each call of the directory has a budget for it. Blocks.
 */
final class SessionRanking {
    private static final int MAX_SESSIONS = 10_000;
    private static final int FIRST_PASS_SESSIONS = 1_000;

    /** The largest backlogs that the first pass has not finished get a larger share of a budget. */
    private static final int MAX_RECOUNTED = 100;

    private static final int SECOND_PASS_SESSIONS = 10;

    private final SessionDirectory sessions;
    private final TenantId tenant;
    private final List<String> clientIds = new ArrayList<>();
    private long matching;

    SessionRanking(SessionDirectory sessions, TenantId tenant) {
        this.sessions = sessions;
        this.tenant = tenant;
    }

    void add(String clientId) {
        if (++matching <= MAX_SESSIONS) {
            clientIds.add(clientId);
        }
    }

    /** Returns the added sessions by client id, or refuses if they are too many. */
    Map<String, SessionState> count() {
        if (matching > MAX_SESSIONS) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    "%d sessions match, and at most %d can be sorted by backlog: narrow the search"
                            .formatted(matching, MAX_SESSIONS));
        }
        Map<String, SessionState> states = new HashMap<>();
        count(clientIds, FIRST_PASS_SESSIONS, states);
        List<String> unfinished =
                states.values().stream()
                        .filter(it -> !it.behindIsExact())
                        .sorted(Comparator.comparingLong(SessionState::behind).reversed())
                        .limit(MAX_RECOUNTED)
                        .map(SessionState::clientId)
                        .toList();
        count(unfinished, SECOND_PASS_SESSIONS, states);
        return states;
    }

    private void count(List<String> ids, int perCall, Map<String, SessionState> states) {
        for (int from = 0; from < ids.size(); from += perCall) {
            states.putAll(
                    sessions.findAll(
                            tenant, ids.subList(from, Math.min(ids.size(), from + perCall))));
        }
    }
}
